/**
 * Proposes commands to the Raft log, and returns each command's result after this member has applied it. Start with
 * {@link io.quorlite.internal.kv.proposal.Proposer}.
 */
@NullMarked
package io.quorlite.internal.kv.proposal;

import org.jspecify.annotations.NullMarked;
