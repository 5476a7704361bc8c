/**
 * The settings and the observed state of one Raft node (leader, term, followers' progress), which the other Raft
 * packages share.
 */
@NullMarked
package io.quorlite.internal.raft.state;

import org.jspecify.annotations.NullMarked;
