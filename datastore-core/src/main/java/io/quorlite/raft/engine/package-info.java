/**
 * All code that depends on SOFAJRaft's internals, beyond the interfaces that {@link io.quorlite.raft} uses.
 *
 * <p>RPC: {@link io.quorlite.raft.engine.NettyRaftRpcFactory} and related classes, on top of
 * {@link io.quorlite.raft.transport.PeerTransport}. Timers and election timeouts:
 * {@link io.quorlite.raft.engine.ScheduledRaftTimerFactory}, {@link io.quorlite.raft.engine.ElectionBackoff}.
 * Operations that SOFAJRaft's {@code Node} interface does not expose: {@link io.quorlite.raft.engine.EngineNode}.
 *
 * <p>{@code EngineAssumptionsTest} has one test for each undocumented SOFAJRaft behaviour that this package relies on,
 * so an upgrade that breaks an assumption fails the test named after it.
 */
@NullMarked
package io.quorlite.raft.engine;

import org.jspecify.annotations.NullMarked;
