package io.quorlite.internal.raft;

import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.option.ApplyTaskMode;
import io.quorlite.sofajraft.option.NodeOptions;
import io.quorlite.sofajraft.option.RaftOptions;
import io.quorlite.sofajraft.option.ReadOnlyOption;

/** Sets SOFAJRaft's options. Comments mark the options that Raft's safety depends on. */
final class EngineOptions {
    /** An upper limit of the bytes that SOFAJRaft counts for a log entry in memory, in addition to its data. */
    private static final long ENTRY_OVERHEAD_BYTES = 512;

    /**
     * The InstallSnapshot RPC timeout, in election timeouts. After it the leader resends the request, which tells a
     * follower that is still downloading that the snapshot is still needed. Without this timeout, a lost request or
     * response would leave the leader waiting forever.
     */
    private static final int INSTALL_SNAPSHOT_TIMEOUTS = 30;

    /**
     * The number of heartbeats that the leader sends to each follower per election timeout. Kept low, because
     * heartbeats are most of an idle cluster's work. That is enough, because followers wait four election timeouts for
     * a connected leader, and detect a dead one by its closed connections.
     */
    private static final int HEARTBEATS = 5;

    /**
     * The AppendEntries requests that the leader sends ahead to one follower. At 512 KiB each, they fill the largest
     * send window. SOFAJRaft reads them from the log in one burst on the peer event loop, so more requests would delay
     * heartbeats and overflow the outbound queue.
     */
    private static final int APPENDS_IN_FLIGHT = 32;

    private EngineOptions() {}

    static void set(NodeOptions options, RaftConfig config, Configuration initial) {
        int electionMillis = (int) config.electionTimeout().toMillis();
        options.setInitialConf(initial);
        options.setElectionTimeoutMs(electionMillis);
        options.setRaftOptions(raft(config, electionMillis));
        options.setApplyTaskMode(ApplyTaskMode.NonBlocking); // reject proposals when the queue is full
        options.setDisableCli(true); // safety: all membership changes must go through our checks
        // no timer: the class Snapshots triggers snapshots by the number of applied entries
        options.setSnapshotIntervalSecs(0);
        options.setCatchupMargin(1_000);
        options.setEnableMetrics(false);
        // SOFAJRaft requires these URIs, although NodeStorage supplies the actual stores.
        options.setLogUri("log");
        options.setRaftMetaUri("vote");
        options.setSnapshotUri("snapshot");

        options.setTimerPoolSize(1);
        options.setRpcProcessorThreadPoolSize(3);
        // SOFAJRaft holds its node lock while it waits for a connection; our transport returns immediately anyway
        options.setRpcConnectTimeoutMs(250);
        options.setRpcDefaultTimeout(5_000);
        options.setRpcInstallSnapshotTimeout(INSTALL_SNAPSHOT_TIMEOUTS * electionMillis);
    }

    private static RaftOptions raft(RaftConfig config, int electionMillis) {
        RaftOptions raft = new RaftOptions();
        raft.setSync(true); // needed for Raft safety; our log store always syncs anyway
        raft.setSyncMeta(true); // needed for Raft safety; our vote store always syncs anyway
        raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe); // safety: lease-based reads depend on clocks
        // after an election times out, return to pre-vote, so that a partitioned member does not keep raising its term
        raft.setStepDownWhenVoteTimedout(true);
        raft.setEnableLogEntryChecksum(false); // our log store has CRC-32C per record
        raft.setMaxElectionDelayMs(electionMillis);
        raft.setElectionHeartbeatFactor(HEARTBEATS);
        // Uncommitted entries alone must never reach this limit. The member would reject the next leader's entries,
        // although only those entries can commit or truncate the uncommitted ones.
        raft.setMaxLogsInMemoryBytes(config.inFlightBytesMax() + ENTRY_OVERHEAD_BYTES * config.inFlightEntriesMax());
        raft.setDisruptorBufferSize(config.ringSlots());
        raft.setApplyBatch(128);
        raft.setMaxEntriesSize(1_024);
        raft.setMaxBodySize(512 << 10);
        raft.setMaxAppendBufferSize(1 << 20);
        raft.setReplicatorPipeline(true);
        raft.setMaxReplicatorInflightMsgs(APPENDS_IN_FLIGHT);
        raft.setOpenStatistics(false);
        return raft;
    }
}
