package io.quorlite.internal.kv.write;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.health.HealthParts;
import io.quorlite.internal.health.Quota;
import io.quorlite.internal.kv.apply.OutcomeSize;
import io.quorlite.internal.kv.proposal.AuthenticatedProposer;
import io.quorlite.internal.kv.proposal.CommandCost;
import io.quorlite.internal.kv.proposal.LogParts;
import io.quorlite.internal.kv.proposal.UndeliveredResults;
import io.quorlite.internal.kv.read.ReadPath;
import io.quorlite.internal.kv.state.CompactionSweep;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.mvcc.TxnValidator;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.support.RequestLoop;
import io.quorlite.members.Alarm;
import io.quorlite.mvcc.InvalidRequestException;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks a write before it is proposed (request limits, backpressure, quotas), and maps its outcome to a result or an
 * exception. Authorization happens when the write is applied. Thread-safe; does not block.
 */
public final class WritePath {
    /** The minimum lease TTL; the same as etcd's at its default election timeout. */
    private static final long LEASE_TTL_SECONDS_MIN = 2;

    /**
     * The limit on the bytes that a transaction's comparisons and sorted ranges may scan. The scan is limited because
     * it stalls every member's apply thread. The effective limit is this value or twice the database's size, whichever
     * is larger.
     */
    private static final long SCANNED_BYTES_MAX = 1L << 30;

    /** The loaded bytes above which a write has a separate queue, and waits for memory for its response. */
    private static final long LARGE_LOAD_BYTES = 64 << 10;

    private final ToLongFunction<Op.Range> resultSize = this::resultBytes;
    private final LoadingWrites modestLoads;
    private final LoadingWrites largeLoads;
    private final AuthenticatedProposer commands;
    private final LogParts log;
    private final StoreState state;
    private final ReadPath reads;
    private final CompactionClaims claims;
    private final VerifiedInputs inputs;
    private final CompactionSweep sweep;
    private final DatastoreConfig config;
    private final HealthParts health;

    public WritePath(
            AuthenticatedProposer commands,
            LogParts log,
            StoreState state,
            ReadPath reads,
            CompactionSweep sweep,
            DatastoreConfig config,
            HealthParts health,
            LongSupplier nanoClock) {
        this.commands = commands;
        this.log = log;
        this.state = state;
        this.reads = reads;
        this.claims = new CompactionClaims(nanoClock);
        this.sweep = sweep;
        this.inputs = new VerifiedInputs(() -> !log.replication().canFetchDatabase(), reads::verify);
        this.config = config;
        this.health = health;
        long resultBytes = health.index().heap().resultBytes();
        long waitNanos = config.requestTimeout().toNanos() / 2;
        this.modestLoads = new LoadingWrites(resultBytes, waitNanos, nanoClock);
        this.largeLoads = new LoadingWrites(resultBytes, waitNanos, nanoClock);
    }

    public CompletableFuture<OpResult.Put> put(Op.Put put, Caller caller) {
        return write(
                caller, Txn.of(put), result -> (OpResult.Put) result.results().get(0));
    }

    public CompletableFuture<OpResult.DeleteRange> delete(Op.DeleteRange delete, Caller caller) {
        return write(caller, Txn.of(delete), result ->
                (OpResult.DeleteRange) result.results().get(0));
    }

    public CompletableFuture<TxnResult> txn(Txn txn, Caller caller) {
        return write(caller, txn, result -> result);
    }

    public CompletableFuture<Long> compact(long revision, boolean physical, Caller caller) {
        CompletableFuture<Long> compacted =
                propose(caller, new Command.Compact(revision), outcome -> ((Outcome.Compacted) outcome).revision());
        return physical
                ? ExceptionMapper.translated(
                        compacted.thenCompose(current -> sweep.swept().thenApply(gone -> current)))
                : compacted;
    }

    public CompletableFuture<Long> raiseRevision(long revision, Caller caller) {
        if (revision < 1 || revision > Revision.MAIN_MAX / 2) {
            return rejected(
                    Kind.FUTURE_REVISION, "the revision must be 1 to " + Revision.MAIN_MAX / 2 + ", not " + revision);
        }
        return propose(
                caller, new Command.RaiseRevision(revision), outcome -> ((Outcome.Compacted) outcome).revision());
    }

    public CompletableFuture<LeaseStatus> grantLease(long id, long ttlSeconds, Caller caller) {
        if (ttlSeconds > LeaseTable.TTL_SECONDS_MAX) {
            return rejected(
                    Kind.LEASE_TTL_TOO_LARGE,
                    "the lease TTL of " + ttlSeconds + " s exceeds the limit of " + LeaseTable.TTL_SECONDS_MAX + " s");
        }
        // Generate the id before proposing, so that every replica gets the same one.
        long chosen = id != 0 ? id : ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        Command grant = new Command.LeaseGrant(chosen, Math.max(ttlSeconds, leaseTtlSecondsMin()));
        return propose(caller, grant, outcome -> granted((Outcome.LeaseGranted) outcome));
    }

    public CompletableFuture<Long> revokeLease(long id, Caller caller) {
        return propose(caller, new Command.LeaseRevoke(id), outcome -> ((Outcome.LeaseRevoked) outcome).revision());
    }

    /**
     * Returns the minimum TTL in seconds: at least 1.5 election timeouts, so that a leader change alone cannot expire a
     * lease.
     */
    private long leaseTtlSecondsMin() {
        long electionMillis = config.electionTimeout().toMillis();
        return Math.max(LEASE_TTL_SECONDS_MIN, (electionMillis * 3 / 2 + 999) / 1_000);
    }

    private static LeaseStatus granted(Outcome.LeaseGranted granted) {
        long ttlSeconds = granted.lease().ttlSeconds();
        return new LeaseStatus(granted.lease().id(), ttlSeconds, ttlSeconds, List.of());
    }

    private <T> CompletableFuture<T> write(Caller caller, Txn txn, Function<TxnResult, T> toResult) {
        try {
            TxnValidator.validate(txn, config.operationsMax());
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(ExceptionMapper.ofRequest(e));
        }
        long bytes = CommandCost.payloadBytes(txn);
        if (bytes > config.requestBytesMax()) {
            return rejected(
                    Kind.REQUEST_TOO_LARGE,
                    "the request has " + bytes + " bytes; the limit is " + config.requestBytesMax());
        }
        long changes = ChangeCount.atMost(txn, state::tryCount);
        if (changes > Revision.SUB_LIMIT) {
            return rejected(
                    Kind.REQUEST_TOO_LARGE,
                    "the request may change " + changes + " keys at once; the limit is " + Revision.SUB_LIMIT
                            + ", so delete smaller ranges");
        }
        long scanned = WriteReads.scannedBytesAtMost(txn, this::scanBytes);
        if (scanned > SCANNED_BYTES_MAX && scanned > 2 * state.size().inUseBytes()) {
            return rejected(
                    Kind.REQUEST_TOO_LARGE,
                    "the transaction's comparisons and sorted ranges may scan " + scanned + " bytes; the limit is "
                            + SCANNED_BYTES_MAX + " or twice the database size, so use fewer or smaller ranges");
        }
        Executor loop = RequestLoop.current();
        Supplier<CompletableFuture<T>> proposal = () -> propose(
                caller, new Command.Write(txn), loop, outcome -> toResult.apply(((Outcome.Written) outcome).result()));
        Supplier<CompletableFuture<T>> admitted = paced(
                txn,
                bytes,
                () -> mayExceedResultMemory(txn) ? proposeIfResultFits(txn, caller, proposal) : proposal.get());
        // Check the prefix quotas before the storage quota, so that a write that a prefix quota rejects cannot raise
        // the NOSPACE alarm.
        return CompactionClaims.isClaim(txn)
                ? admitted.get()
                : health.prefixes().admit(txn, caller, admitted);
    }

    /** Returns {@code proposal} itself if the write loads little, and otherwise a proposal that waits for its turn. */
    private <T> Supplier<CompletableFuture<T>> paced(
            Txn txn, long requestBytes, Supplier<CompletableFuture<T>> proposal) {
        long loaded = WriteReads.loadedBytesAtMost(txn, resultSize);
        if (loaded <= UndeliveredResults.SMALL_BYTES) {
            return proposal;
        }
        boolean large = loaded > LARGE_LOAD_BYTES;
        LoadingWrites.Load load = new LoadingWrites.Load(
                requestBytes, loaded, RequestLoop.current(), large ? RequestLoop.responseCapacity() : () -> true);
        return () -> (large ? largeLoads : modestLoads).admit(load, proposal);
    }

    private long resultBytes(Op.Range read) {
        try {
            Long bytes = state.tryUse(store -> store.resultBytes(read));
            return bytes == null ? 0 : bytes;
        } catch (DatastoreException unavailable) {
            return 0; // the proposal reports the error
        }
    }

    private long scanBytes(KeyRange range, boolean values) {
        long keys = state.tryCount(range);
        return Math.min(
                ResultMemory.bytesOf(keys, values ? keys * config.requestBytesMax() : 0),
                state.size().inUseBytes());
    }

    /**
     * Returns whether the transaction's result might exceed the heap limit for results, estimated from key counts
     * without reading any values. False for the single-key transactions of a kube-apiserver.
     */
    private boolean mayExceedResultMemory(Txn txn) {
        long rows = WriteReads.rowsAtMost(txn, state::tryCount);
        long rowBytesMax = Math.min(config.requestBytesMax(), state.size().inUseBytes());
        return ResultMemory.bytesOf(rows, rows * rowBytesMax)
                > health.index().heap().resultBytes();
    }

    /**
     * Runs the transaction's reads on the local data first, and proposes the transaction only if the result fits in
     * memory. Otherwise the write would commit and its result would be lost. The data can still grow before the write
     * is applied, so the apply thread enforces the limit as well.
     */
    private <T> CompletableFuture<T> proposeIfResultFits(
            Txn txn, Caller caller, Supplier<CompletableFuture<T>> proposal) {
        return ExceptionMapper.translated(reads.measure(WriteReads.of(txn), caller)
                .handle((revision, failure) ->
                        failure instanceof DatastoreException e && (e.isResultTooLarge() || e.kind() == Kind.OVERLOADED)
                                ? CompletableFuture.<T>failedFuture(e)
                                : proposal.get()) // other errors are reported at apply time, in etcd's order
                .thenCompose(result -> result));
    }

    private <T> CompletableFuture<T> propose(Caller caller, Command command, Function<Outcome, T> toResult) {
        return propose(caller, command, null, toResult);
    }

    /** @param loop the request loop that encodes the result; null if there is none, or if the result has no rows */
    private <T> CompletableFuture<T> propose(
            Caller caller, Command command, @Nullable Executor loop, Function<Outcome, T> toResult) {
        long growth = CommandCost.growth(command);
        long indexGrowth = CommandCost.indexGrowth(command);
        DatastoreException rejection = rejection(growth, indexGrowth);
        if (rejection != null && rejection.kind() == Kind.NO_SPACE && claims.admit(command)) {
            rejection = rejection(0, 0);
        }
        if (rejection != null) {
            return CompletableFuture.failedFuture(rejection);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        health.disk().writeStarted(growth);
        health.index().reserve(indexGrowth);
        inputs.admit(caller, command, () -> commands.propose(caller, command)).whenComplete((outcome, failure) -> {
            health.disk().answered(growth);
            health.index().release(indexGrowth);
            if (failure != null) {
                result.completeExceptionally(ExceptionMapper.ofAuthorized(failure));
            } else if (outcome instanceof Outcome.Refused refused) {
                result.completeExceptionally(ExceptionMapper.ofMvcc(refused.reason()));
            } else if (outcome instanceof Outcome.ResultDropped dropped) {
                result.completeExceptionally(resultDropped(dropped));
            } else if (outcome instanceof Outcome.ResultCorrupt corrupt) {
                result.completeExceptionally(resultCorrupt(corrupt));
            } else if (outcome instanceof Outcome.Denied denied) {
                result.completeExceptionally(denied.reason());
            } else {
                result.complete(toResult.apply(outcome));
                log.undelivered().add(OutcomeSize.ofResults(outcome), loop);
            }
        });
        return result;
    }

    private static DatastoreException resultCorrupt(Outcome.ResultCorrupt corrupt) {
        return corrupt.changed()
                ? new DatastoreException(
                        Kind.OUTCOME_UNKNOWN,
                        "the request was committed at revision " + corrupt.revision()
                                + ", but its result cannot be read: " + corrupt.problem() + "; do not retry it")
                : new DatastoreException(Kind.CORRUPT, corrupt.problem());
    }

    private DatastoreException resultDropped(Outcome.ResultDropped dropped) {
        return DatastoreException.resultTooLarge(
                Kind.OUTCOME_UNKNOWN,
                "the request was committed at revision " + dropped.revision() + " (succeeded=" + dropped.succeeded()
                        + "), but its result and those of concurrent writes exceed the limit of "
                        + health.index().heap().resultBytes()
                        + " bytes; do not retry it, and read the keys in pages instead");
    }

    private @Nullable DatastoreException rejection(long growth, long indexGrowth) {
        DatastoreException outOfService = state.outOfService();
        if (outOfService != null) {
            return outOfService;
        }
        long lag = log.status().commitIndex() - log.applied().get();
        if (lag > config.applyLagMax()) {
            return new DatastoreException(
                    Kind.OVERLOADED, "this member is overloaded: " + lag + " committed entries are not applied yet");
        }
        if (health.alarms().isRaised(Alarm.Type.CORRUPT)) {
            return new DatastoreException(
                    Kind.CORRUPT, "the CORRUPT alarm is raised: all writes are rejected until it is disarmed");
        }
        if (growth > 0 && health.alarms().isRaised(Alarm.Type.NOSPACE)) {
            return new DatastoreException(
                    Kind.NO_SPACE,
                    "the NOSPACE alarm is raised: writes that add data are rejected until it is disarmed");
        }
        if (!health.quota().admits(state.size().inUseBytes(), growth)) {
            return new DatastoreException(
                    Kind.NO_SPACE,
                    "the database has reached its quota of " + health.quota().bytes() + " bytes; "
                            + Quota.COMPACTION_ADVICE);
        }
        StorePosition position = state.position();
        DatastoreException heapError =
                health.index().errorFor(indexGrowth, position.compactRevision() == position.revision());
        return heapError != null ? heapError : health.diskSpaceError(growth);
    }

    private static <T> CompletableFuture<T> rejected(Kind kind, String message) {
        return CompletableFuture.failedFuture(new DatastoreException(kind, message));
    }
}
