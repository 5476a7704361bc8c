package io.quorlite.internal.raft;

import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.sofajraft.JRaftServiceFactory;
import io.quorlite.sofajraft.entity.codec.LogEntryCodecFactory;
import io.quorlite.sofajraft.entity.codec.v2.LogEntryV2CodecFactory;
import io.quorlite.sofajraft.option.NodeOptions;
import io.quorlite.sofajraft.option.RaftOptions;
import io.quorlite.sofajraft.storage.LogStorage;
import io.quorlite.sofajraft.storage.RaftMetaStorage;
import io.quorlite.sofajraft.storage.SnapshotStorage;

/**
 * Supplies a SOFAJRaft node with stores that are already open, so that errors in opening them are reported before
 * SOFAJRaft starts.
 */
record NodeStorage(EngineNode engine, LogStorage log, RaftMetaStorage votes, SnapshotStorage snapshots)
        implements JRaftServiceFactory {
    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        engine.installApplyRing();
        return log;
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        return snapshots;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        return votes;
    }

    @Override
    public LogEntryCodecFactory createLogEntryCodecFactory() {
        return LogEntryV2CodecFactory.getInstance(); // required by SOFAJRaft, but unused: our log has its own encoding
    }
}
