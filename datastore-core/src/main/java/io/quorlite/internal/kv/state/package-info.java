/**
 * The open key-value database of a member, its snapshots, and its background maintenance: flushing, compaction and
 * defragmentation. Start with {@link io.quorlite.internal.kv.state.StoreState}.
 */
@NullMarked
package io.quorlite.internal.kv.state;

import org.jspecify.annotations.NullMarked;
