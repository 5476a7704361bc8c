/**
 * All code that depends on SOFAJRaft's internals, beyond the interfaces that {@link io.quorlite.internal.raft} uses.
 *
 * <p>RPC: {@link io.quorlite.internal.raft.jraft.NettyRaftRpcFactory} and related classes, on top of
 * {@link io.quorlite.internal.raft.transport.PeerTransport}. Timers and election timeouts:
 * {@link io.quorlite.internal.raft.jraft.ScheduledRaftTimerFactory},
 * {@link io.quorlite.internal.raft.jraft.ElectionBackoff}. Operations that SOFAJRaft's {@code Node} interface does not
 * expose: {@link io.quorlite.internal.raft.jraft.EngineNode}.
 *
 * <p>{@code EngineAssumptionsTest} has one test for each undocumented SOFAJRaft behaviour that this package relies on,
 * so an upgrade that breaks an assumption fails the test named after it.
 */
@NullMarked
package io.quorlite.internal.raft.jraft;

import org.jspecify.annotations.NullMarked;
