/**
 * The requests and results of the key-value store: keys, ranges, operations and transactions, with etcd's semantics.
 */
@NullMarked
package io.quorlite.mvcc;

import org.jspecify.annotations.NullMarked;
