package io.quorlite.internal.backup.online;

import io.quorlite.backup.RestoreOptions;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.BackupFacts;
import io.quorlite.datastore.internal.RestorePlan;
import io.quorlite.datastore.internal.StoreContents;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.auth.AuthBackup;
import io.quorlite.internal.backup.BackupChunkReader;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.backup.StoredAccess;
import io.quorlite.internal.backup.checksum.ChecksumTrailer;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.read.ReadPath;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.membership.RestorePreflight;
import io.quorlite.internal.statemachine.Staging;
import io.quorlite.internal.storage.directory.RestoreRevision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Restores a running cluster from a backup (an online restore). It replicates the backup through the Raft log in
 * chunks, which each member stores temporarily, and then has all members load it at the same log index. Methods block.
 * Thread-safe; one restore runs at a time.
 */
public final class RestoreCalls {
    /**
     * The size of the chunks in which a backup is replicated. Each chunk is one log entry, so other writes can proceed
     * between chunks.
     */
    static final int CHUNK_BYTES = 768 << 10;

    /** How long members have to confirm that they can load the backup. */
    static final Duration PREFLIGHT_TIMEOUT = Duration.ofSeconds(5);

    private static final long PAUSE_MILLIS = 20;
    private static final long PAUSE_MILLIS_MAX = 1_000;

    private final Path staging;
    private final Replication replication;
    private final Proposer proposer;
    private final RestoreProposals steps;
    private final StoreState state;
    private final ReadPath reads;
    private final RestorePreflight preflight;
    private final LongFunction<@Nullable DatastoreException> spaceCheck;
    private final ReentrantLock inProgress = new ReentrantLock();

    /**
     * Creates the online restore API.
     *
     * @param staging the directory for temporary files
     * @param spaceCheck returns the error if disk space is too low to add the given number of bytes, or else null
     */
    RestoreCalls(
            Path staging,
            Replication replication,
            Proposer proposer,
            StoreState state,
            ReadPath reads,
            RestorePreflight preflight,
            LongFunction<@Nullable DatastoreException> spaceCheck) {
        this.staging = staging;
        this.replication = replication;
        this.proposer = proposer;
        this.steps = new RestoreProposals(proposer::propose, System::nanoTime);
        this.state = state;
        this.reads = reads;
        this.preflight = preflight;
        this.spaceCheck = spaceCheck;
    }

    /**
     * Replaces the data of all members with the backup {@code file}, and returns the cluster's new revision. See
     * {@code Datastore.restoreCluster}.
     */
    public long restore(Path file, RestoreOptions options, LongConsumer sent) throws IOException {
        if (!inProgress.tryLock()) {
            throw new DatastoreException(Kind.OVERLOADED, "another restore is in progress on this member");
        }
        Path converted = staging.resolve("restore-from-etcd");
        try {
            if (!EtcdSnapshot.isEtcdSnapshot(file)) {
                return restoreBackup(file, options, sent);
            }
            // Check the members' disk space now: converting the etcd snapshot needs about its size on the local disk,
            // and the regular check runs only after that.
            require(plan(new BackupFacts(0, 1, Files.size(file), StoreFile.SCHEMA), 0), options);
            Files.deleteIfExists(converted);
            var unused = EtcdSnapshot.toBackup(file, converted);
            return restoreBackup(converted, options, sent);
        } finally {
            try {
                Files.deleteIfExists(converted);
            } finally {
                inProgress.unlock();
            }
        }
    }

    private long restoreBackup(Path file, RestoreOptions options, LongConsumer sent) throws IOException {
        BackupFiles.Verified verified = BackupFiles.verify(file);

        BackupFacts backup = BackupFiles.facts(file);
        require(plan(backup, options.bumpRevision()), options);
        long id = ThreadLocalRandom.current().nextLong();
        boolean loading = false;
        try {
            AccessState theirs = StoredAccess.ofBackup(file);
            AccessState own = access();
            boolean hasUsers = !AuthBackup.of(theirs.records()).isEmpty();
            boolean keepUsers = hasUsers && !options.revertUsers() && own.keepsUsers(theirs);
            boolean pages = !verified.backup().databases().isEmpty();
            Staging staged = pages || keepUsers
                    ? sendConverted(id, file, verified, pages, keepUsers, sent)
                    : send(id, file, verified, sent);
            long revision = firstRevision(backup, reads.check().join(), options.bumpRevision());
            loading = true;
            boolean accepted = steps.load(new RestoreStep.Load(id, staged.hash(), revision));
            require(accepted || state.revision() >= revision); // an attempt with a lost response may have been applied
            boolean replacedUsers = hasUsers && !keepUsers;
            if (replacedUsers || (!theirs.tokens().isEmpty() && !own.knows(theirs))) {
                steps.record(own.afterLoading(theirs, replacedUsers, revision));
            }
            return revision;
        } catch (CompletionException e) {
            throw ExceptionMapper.of(e);
        } finally {
            if (!loading) {
                // if this proposal is lost, the leader discards the partial upload after a timeout
                var unused = proposer.propose(new RestoreStep.Drop(id));
            }
        }
    }

    /**
     * Asks all members whether they can load the backup, and returns what a restore would do, without changing any
     * data. See {@code Datastore.planRestore}.
     */
    public RestorePlan plan(BackupFacts backup, long bump) {
        List<String> unreachable = new ArrayList<>();
        List<String> obstacles = new ArrayList<>();
        try {
            long current = reads.check().join();
            Map<Long, String> responses = runPreflight(new RestorePreflight.Request(
                    ThreadLocalRandom.current().nextLong(), backup.bytes(), backup.schema(), backup.indexBytes()));
            for (Member member : replication.members()) {
                String response = responses.get(member.id());
                if (response == null) {
                    unreachable.add(member.name());
                } else if (!response.isEmpty()) {
                    obstacles.add(member.name() + " " + response);
                }
            }
            return new RestorePlan(
                    firstRevision(backup, current, bump),
                    current,
                    state.tryCount(KeyRange.all()),
                    backup.clusterId() == 0
                            || backup.clusterId() == state.position().clusterId(),
                    unreachable,
                    obstacles,
                    StoreContents.of(state.records().list("")));
        } catch (CompletionException e) {
            throw ExceptionMapper.of(e);
        }
    }

    /** Returns the cluster's users, roles and tokens. The read is linearizable. */
    private AccessState access() {
        long revision = reads.check().join();
        StorePosition position = state.position();
        return new AccessState(
                position.clusterId(),
                revision,
                position.appliedIndex(),
                state.records().list(""));
    }

    private static long firstRevision(BackupFacts backup, long current, long bump) {
        return new RestoreRevision(Instant.now(), bump)
                .ofRunningCluster(backup.revision(), Instant.ofEpochSecond(backup.createdSeconds()), current);
    }

    private void require(RestorePlan plan, RestoreOptions options) {
        if (!plan.obstacles().isEmpty()) {
            throw new DatastoreException(Kind.NO_SPACE, String.join("; ", plan.obstacles()) + "; nothing was changed");
        }
        if (!plan.sameCluster() && !options.otherCluster()) {
            throw new DatastoreException(Kind.MEMBERSHIP, "the backup is from another cluster; nothing was changed");
        }
        if (!plan.silent().isEmpty() && !options.unreachableMembers()) {
            throw new DatastoreException(
                    Kind.MEMBERSHIP, "no response from " + String.join(", ", plan.silent()) + "; nothing was changed");
        }
    }

    private Map<Long, String> runPreflight(RestorePreflight.Request request) {
        boolean superseded = false;
        try {
            preflight.call(request).join();
            long end = System.nanoTime() + PREFLIGHT_TIMEOUT.toNanos();
            while (true) {
                Map<Long, String> responses = preflight.responses(request);
                superseded = !preflight.isCurrent(
                        request); // check after reading the responses: a newer request may have cleared them
                if (superseded) {
                    throw new DatastoreException(
                            Kind.OVERLOADED,
                            "another member is running the preflight check for a restore; retry later");
                }
                if (responses.size() == replication.members().size() || System.nanoTime() - end >= 0) {
                    return responses;
                }
                RestoreProposals.pause(PAUSE_MILLIS);
            }
        } finally {
            if (!superseded) {
                var unused = preflight.end();
            }
        }
    }

    /**
     * Sends a converted copy of the backup. The copy borrows the disk space that the preflight has confirmed for the
     * loaded data.
     */
    private Staging sendConverted(
            long id, Path file, BackupFiles.Verified original, boolean pages, boolean keepUsers, LongConsumer sent)
            throws IOException {
        Path copy = staging.resolve("restore-with-pages");
        try {
            BackupFiles.Verified converted = BackupFiles.forMembers(file, original, pages, keepUsers, copy);
            long omitted =
                    original.bytes() - converted.bytes(); // callers compare the progress with the original's size
            return send(id, copy, converted, bytes -> sent.accept(bytes + omitted));
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    private Staging send(long id, Path file, BackupFiles.Verified verified, LongConsumer sent) throws IOException {
        long bytes = verified.bytes() - ChecksumTrailer.LENGTH;
        try (BackupChunkReader chunks = new BackupChunkReader(file, bytes, verified.sha256(), CHUNK_BYTES)) {
            require(steps.propose(new RestoreStep.Begin(id, bytes)));
            Staging staged = Staging.of(id, bytes);
            while (chunks.hasNext()) {
                long begunNanos = System.nanoTime();
                long begunIndex = state.position().appliedIndex();
                requireSpace();
                Bytes chunk = chunks.next();
                RestoreStep step = new RestoreStep.Chunk(id, staged.staged(), chunk);
                staged = staged.with(chunk);
                // an attempt with a lost response may have been applied
                require(steps.propose(step) || staged.equals(state.staging()));
                sent.accept(staged.staged());
                // If other entries were applied meanwhile, pause for as long as the chunk took, to leave capacity for
                // them.
                if (state.position().appliedIndex() > begunIndex + 1) {
                    long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
                    RestoreProposals.pause(Math.min(took, PAUSE_MILLIS_MAX));
                }
            }
            return staged;
        }
    }

    /**
     * Throws if the disk has no space for the next chunk of the backup. Clients may have used up the space since the
     * members confirmed it at the start of the restore.
     */
    private void requireSpace() {
        DatastoreException error = spaceCheck.apply(CHUNK_BYTES);
        if (error != null) {
            throw error;
        }
    }

    private static void require(boolean accepted) {
        if (!accepted) {
            throw new DatastoreException(
                    Kind.OVERLOADED,
                    "this restore was aborted because another restore has started, possibly on another member");
        }
    }
}
