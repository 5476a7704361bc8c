package io.quorlite.internal.raft;

import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.log.LogOptions;
import io.quorlite.internal.raft.log.LogRemains;
import io.quorlite.internal.raft.log.SegmentedLogStorage;
import io.quorlite.internal.raft.log.VoteStore;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.snapshot.SnapshotRecord;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.Member;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The readable parts of a stopped member's Raft directory, whichever files are corrupt. Never changes that directory.
 */
public final class RaftRemains {
    private static final Logger log = Loggers.getLogger(RaftRemains.class);
    private static final String REGISTRY = "members";
    private static final int BATCH_BYTES = 1 << 20;

    private final Path directory;
    private final Member self;
    private final LogRemains.End end;
    private final @Nullable MemberRegistry registry;
    private @Nullable Configuration newest;
    private long newestIndex;
    private long runStart = 1; // the first index of the last run of consecutive entries
    private long runEnd;

    /** Scans the whole log. */
    public RaftRemains(Path directory, Member self, List<Member> initialMembers) throws IOException {
        this.directory = directory;
        this.self = self;
        this.registry = readRegistry(directory, self, initialMembers);
        try {
            SnapshotMeta record = SnapshotRecord.read(directory.resolve("snapshot"));
            if (record != null) {
                newest = ReplicaStateMachine.membersOf(record);
                newestIndex = record.getLastIncludedIndex();
            }
        } catch (CorruptLogException e) {
            log.debug("ignoring the snapshot record", e);
        }
        this.end = LogRemains.read(directory, 0, this::note);
    }

    private static @Nullable MemberRegistry readRegistry(Path directory, Member self, List<Member> initialMembers)
            throws IOException {
        try {
            return MemberRegistry.open(directory.resolve(REGISTRY), new AddressBook(), self, initialMembers);
        } catch (CorruptLogException e) {
            return null;
        }
    }

    private void note(LogEntry entry) {
        long index = entry.getId().getIndex();
        runStart = index == runEnd + 1 ? runStart : index;
        runEnd = index;
        if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION && index > newestIndex) {
            Configuration members = new Configuration(entry.getPeers(), entry.getLearners());
            Stream.ofNullable(entry.getOldPeers()).flatMap(List::stream).forEach(members::addPeer);
            newest = members;
            newestIndex = index;
        }
    }

    /** Returns the index of the newest entry that is known to have existed, readable or not. */
    public long lastIndex() {
        return end.last().getIndex();
    }

    public long lastTerm() {
        return end.last().getTerm();
    }

    /** Returns false if entries after {@link #lastIndex} may have been lost without a trace. */
    public boolean isEndCertain() {
        return end.certain();
    }

    /** Returns whether the log reaches {@code index}, and every later entry is readable. */
    public boolean isCompleteAfter(long index) {
        return end.certain()
                && (lastIndex() == index || (lastIndex() > index && runStart <= index + 1 && runEnd == lastIndex()));
    }

    /** Returns the other members that the newest readable configuration or the member registry names. */
    public List<Member> others() {
        Set<Long> ids = new TreeSet<>(registry == null ? List.of() : registry.remaining());
        if (newest != null) {
            Stream.concat(newest.listPeers().stream(), newest.listLearners().stream())
                    .forEach(peer -> ids.add(PeerIds.memberId(peer)));
        }
        ids.remove(self.id());
        return ids.stream()
                .map(id -> registry == null ? MemberRegistry.unknown(id, false) : registry.member(id, false))
                .toList();
    }

    /**
     * Returns whether the files prove that the cluster has no other member. A member is registered before it is added.
     */
    public boolean provesAlone() {
        return others().isEmpty() && (hasRegistry() || (newest != null && isCompleteAfter(newestIndex)));
    }

    private boolean hasRegistry() {
        return registry != null && Files.exists(directory.resolve(REGISTRY));
    }

    /** Passes the readable entries after {@code index} to {@code reader}. The Raft layer's own entries are empty. */
    public void read(long index, StoppedMember.EntryReader reader) throws IOException {
        var unused = LogRemains.read(
                directory,
                index,
                entry -> reader.read(entry.getId().getIndex(), entry.getId().getTerm(), CommittedLog.commands(entry)));
    }

    /** Copies the member registry into another Raft directory, if it is intact. */
    public void copyRegistryTo(Path target) throws IOException {
        for (String name : List.of(REGISTRY, "moves")) {
            if (hasRegistry() && Files.exists(directory.resolve(name))) {
                DurableFile.replace(target.resolve(name), Files.readAllBytes(directory.resolve(name)));
            }
        }
    }

    /**
     * Writes new Raft files for a single-node cluster into the empty directory {@code target}. The log must be
     * {@linkplain #isCompleteAfter complete after} the database's durable applied index.
     *
     * @throws CorruptLogException if the database belongs to another log
     */
    public void rewrite(Path target, long appliedIndex, long appliedTerm) throws IOException {
        copyRegistryTo(target);
        if (appliedIndex > 0) {
            new StoppedMember(target, self, List.of(self)).startLogAfter(appliedIndex, appliedTerm);
        }
        VoteStore votes = VoteStore.open(target.resolve("vote"), failure -> {});
        try {
            require(votes.setTerm(Math.max(appliedTerm, lastTerm()) + 1), target);
        } finally {
            votes.shutdown();
        }
        SegmentedLogStorage copy = SegmentedLogStorage.open(target.resolve("log"), LogOptions.DEFAULT, failure -> {});
        try {
            List<LogEntry> batch = new ArrayList<>();
            long[] bytes = {0};
            var unused = LogRemains.read(directory, appliedIndex - 1, entry -> {
                if (entry.getId().getIndex() > appliedIndex) {
                    batch.add(entry);
                    bytes[0] += entry.getData() == null ? 0 : entry.getData().remaining();
                } else if (entry.getId().getTerm() != appliedTerm) {
                    throw new CorruptLogException("the database does not match the Raft log at index " + appliedIndex);
                }
                if (!batch.isEmpty()
                        && (bytes[0] >= BATCH_BYTES || entry.getId().getIndex() == lastIndex())) {
                    require(copy.appendEntries(batch) == batch.size(), target);
                    batch.clear();
                    bytes[0] = 0;
                }
            });
            require(copy.getLastLogIndex() == lastIndex(), target);
        } finally {
            copy.shutdown();
        }
    }

    private static void require(boolean written, Path target) throws IOException {
        if (!written) {
            throw new IOException("cannot write the Raft files in " + target + "; see the previous error in the log");
        }
    }
}
