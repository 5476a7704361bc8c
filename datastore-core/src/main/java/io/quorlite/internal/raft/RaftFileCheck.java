package io.quorlite.internal.raft;

import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.log.SegmentedLogStorage;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.conf.ConfigurationEntry;
import io.quorlite.sofajraft.entity.LogId;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/**
 * Checks at startup that the database and the Raft files, each of which is valid, belong together.
 *
 * @param alone whether this member is the only voter
 */
record RaftFileCheck(
        RaftConfig config,
        SegmentedLogStorage log,
        @Nullable SnapshotMeta record,
        boolean alone) {
    /**
     * Throws if a file is missing or has lost data. If the cluster has other voters, the database may be slightly ahead
     * of the log; see {@link LostLogTailPolicy}.
     *
     * @param term the term in the vote file
     * @param synced the content of {@link SyncedEnd}
     */
    @SuppressWarnings("deprecation") // SOFAJRaft deprecates getTerm
    void run(long applied, long term, LogId synced) throws CorruptLogException {
        long recordIndex = record == null ? 0 : record.getLastIncludedIndex();
        long lastIndex = log.getLastLogIndex();
        if (applied < recordIndex) {
            throw new CorruptLogException(
                    "the database has applied index " + applied + ", but the Raft log is compacted up to index "
                            + recordIndex + ": the database was replaced or lost");
        }
        long end = Math.max(lastIndex, recordIndex);
        if ((term == 0 && Math.max(applied, lastIndex) > 0) || (alone && applied > end)) {
            throw new CorruptLogException(
                    "the database has applied index " + applied + ", but the Raft log ends at index " + lastIndex
                            + " in term " + term + ": the log was replaced or lost, or the vote file was");
        }
        if (alone && synced.getIndex() > end && synced.getTerm() >= log.getTerm(lastIndex)) {
            throw new CorruptLogException("the Raft log in " + config.directory() + " ends at index " + lastIndex
                    + ", although index " + synced.getIndex() + " had been synced");
        }
        if (record == null && log.getFirstLogIndex() > 1) {
            throw missing("snapshot");
        }
        if (Files.notExists(config.directory().resolve("members")) && hasAddedMembers(applied)) {
            throw missing("members");
        }
        // A directory of release 0.3 has neither file.
        if (!alone
                && Files.exists(DataFile.IDENTITY.in(config.directory()))
                && Files.notExists(config.directory().resolve("incarnations"))) {
            throw missing("incarnations");
        }
    }

    /** Returns whether an applied configuration has a member whose address only the member registry can have. */
    private boolean hasAddedMembers(long applied) {
        ConfigurationEntry logged = log.recoveredConfiguration();
        Configuration members = logged != null && logged.getId().getIndex() <= applied
                ? logged.getConf()
                : record != null ? ReplicaStateMachine.membersOf(record) : new Configuration();
        return members.listPeers().stream()
                .map(PeerIds::memberId)
                .anyMatch(id -> id != config.self().id()
                        && config.initialMembers().stream().noneMatch(member -> member.id() == id));
    }

    private CorruptLogException missing(String name) {
        return new CorruptLogException("the file " + config.directory().resolve(name) + " is missing");
    }
}
