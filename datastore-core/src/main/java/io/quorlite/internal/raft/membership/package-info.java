/**
 * Raft membership on top of SOFAJRaft: the members' names and addresses, configuration changes, leadership transfers,
 * and the detection of a dead leader.
 */
@NullMarked
package io.quorlite.internal.raft.membership;

import org.jspecify.annotations.NullMarked;
