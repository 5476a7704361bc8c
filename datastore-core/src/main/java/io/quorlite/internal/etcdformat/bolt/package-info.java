/**
 * Reads and writes files of bbolt, etcd's database, in key order. Memory use is limited to one path through the tree
 * and one entry. Start with {@link io.quorlite.internal.etcdformat.bolt.BoltFile} and
 * {@link io.quorlite.internal.etcdformat.bolt.BoltWriter}.
 *
 * <p>A file consists of pages of equal size. The first two are meta pages; the newer valid one points to the root page
 * of the tree of buckets. Each bucket is a tree of its own: branch pages hold the first key of each child page, and
 * leaf pages hold the entries. Content larger than a page overflows into the following pages.
 */
@NullMarked
package io.quorlite.internal.etcdformat.bolt;

import org.jspecify.annotations.NullMarked;
