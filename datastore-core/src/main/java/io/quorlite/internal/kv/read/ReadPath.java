package io.quorlite.internal.kv.read;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Rights;
import io.quorlite.internal.auth.RequestAuthorizer;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.metrics.OperationMetrics;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.table.HistoryHash;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.RangeEvaluator;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.internal.mvcc.TxnEvaluator;
import io.quorlite.internal.mvcc.TxnFootprint;
import io.quorlite.internal.mvcc.TxnValidator;
import io.quorlite.internal.support.RequestLoop;
import io.quorlite.internal.support.RequestPhases;
import io.quorlite.internal.support.RequestPhases.Phase;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.InvalidRequestException;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes reads of the key-value store. A linearizable read first waits until this member has applied a Raft read
 * index.
 *
 * <p>A single-key or count read whose data is in memory runs on the calling thread; otherwise such reads run in batches
 * on the read pool. Other reads of up to 1,000 keys also run on that pool, and longer ones on a separate pool. Each
 * read sees a consistent view at one revision. Thread-safe; does not block.
 */
public final class ReadPath {
    /** A read of more keys than this counts as long and runs on the pool for long reads. */
    public static final int SHORT_KEYS_MAX = 1_000;

    private final StoreState state;
    private final AppliedBarriers barriers;
    private final NodeThreads threads;
    private final ReadOutcomes outcomes;
    private final OperationMetrics operations;
    private final SmallReads small;
    private final LoopBarriers loopBarriers;
    private final ResultMemory results;

    /**
     * @param readThreads the size of the {@link NodeThreads#reads} pool
     * @param fatal receives unexpected errors, such as an unreadable or corrupt database
     */
    public ReadPath(
            StoreState state,
            AppliedBarriers barriers,
            NodeThreads threads,
            int readThreads,
            HeapLimits heap,
            OperationMetrics operations,
            Consumer<Throwable> fatal) {
        this.state = state;
        this.barriers = barriers;
        this.threads = threads;
        this.operations = operations;
        this.results = new ResultMemory(heap.resultBytes());
        this.outcomes = new ReadOutcomes(fatal);
        this.small = new SmallReads(state, threads.reads(), readThreads, outcomes);
        this.loopBarriers = new LoopBarriers(barriers::pass);
    }

    public CompletableFuture<RangeResult> range(Op.Range range, ReadLevel level, Caller caller) {
        return range(range, level, RangeResult::sink, caller);
    }

    /**
     * Reads a range into a sink.
     *
     * @param sinks creates the sink; called again if the read has to restart
     */
    public <T> CompletableFuture<T> range(
            Op.Range range, ReadLevel level, Supplier<RangeSink<T>> sinks, Caller caller) {
        Function<KeySpace, T> evaluation = keys -> {
            rights(caller).requireRead(range.keys());
            try {
                return evaluate(keys, range, sinks.get());
            } catch (RuntimeException | OutOfMemoryError e) {
                throw e;
            } catch (Throwable e) {
                // The application's sink may throw anything, which must fail only this read.
                throw new IllegalStateException(e);
            }
        };
        Runnable validation = () -> TxnValidator.validate(range);
        boolean isSmall = range.keys().single() || (range.countOnly() && range.revision() <= 0);
        if (!isSmall) {
            return validated(validation, () -> readLarge(level, () -> isLong(range), evaluation));
        }
        boolean isNewest = range.keys().single() && !range.countOnly() && range.revision() <= 0;
        Bytes newestOf = isNewest ? range.keys().from() : null;
        return validated(validation, () -> readSmall(level, newestOf, evaluation));
    }

    /**
     * Returns the caller's permissions. Call it after the read's revision is fixed, so that the permissions are at
     * least as new as the data. Newer permissions are safe, because they would also let the caller read that older
     * revision explicitly.
     */
    private Rights rights(Caller caller) {
        return state.auth().rights(caller);
    }

    private <T> T evaluate(KeySpace keys, Op.Range range, RangeSink<T> sink) {
        boolean ended = false;
        try (ResultMemory.Budget budget = results.open()) {
            T result = RangeEvaluator.range(keys, range, keys.currentRevision(), sink, budget);
            ended = true;
            operations.addRange();
            return result;
        } finally {
            if (!ended) {
                sink.giveUp();
            }
        }
    }

    /** Executes a read-only transaction. */
    public CompletableFuture<TxnResult> txn(Txn txn, int operationsMax, ReadLevel level, Caller caller) {
        return validated(
                () -> TxnValidator.validate(txn, operationsMax),
                () -> readLarge(level, () -> isLong(txn), keys -> {
                    TxnResult result = evaluate(keys, txn, caller);
                    operations.add(result);
                    return result;
                }));
    }

    /** Evaluates a read-only transaction on the local data, only to find out whether its result fits in memory. */
    public CompletableFuture<Long> measure(Txn txn, Caller caller) {
        return readLarge(
                ReadLevel.SERIALIZABLE,
                () -> true,
                keys -> evaluate(keys, txn, caller).revision());
    }

    /** Verifies the checksums of rows that a write depends on. The future is complete at once if they are cached. */
    public CompletableFuture<Boolean> verify(Txn txn, Caller caller) {
        List<TxnFootprint.Input> inputs =
                TxnFootprint.inputs(txn).stream().distinct().toList();
        boolean small = inputs.stream().allMatch(input -> input.range().single());
        Function<KeySpace, Boolean> scan = keys -> {
            inputs.forEach(input -> keys.scan(input.range(), keys.currentRevision(), input.values(), row -> true));
            return true;
        };
        try {
            RequestAuthorizer.require(rights(caller), txn, state.leases());
            if (small && state.tryUse(store -> store.readInMemory(scan)) != null) {
                return CompletableFuture.completedFuture(true);
            }
        } catch (AuthException denied) {
            return CompletableFuture.completedFuture(true); // the apply thread denies the write without reading a row
        } catch (DatastoreException e) {
            return CompletableFuture.failedFuture(e);
        }
        return read(
                ReadLevel.SERIALIZABLE,
                small ? threads::reads : threads::lists,
                () -> state.use(store -> store.read(scan)));
    }

    private TxnResult evaluate(KeySpace keys, Txn txn, Caller caller) {
        RequestAuthorizer.require(rights(caller), txn, state.leases());
        try (ResultMemory.Budget budget = results.open()) {
            return TxnEvaluator.read(keys, txn, keys.currentRevision(), budget);
        }
    }

    /** Performs a linearizable read and completes with the current revision. */
    public CompletableFuture<Long> check() {
        return read(ReadLevel.LINEARIZABLE, threads::reads, state::revision);
    }

    public CompletableFuture<HashResult> hash(long revision) {
        return read(ReadLevel.SERIALIZABLE, threads::hashes, () -> {
            HistoryHash hash = state.use(store -> store.hash(revision));
            return new HashResult(hash.hash(), hash.revision(), hash.compactRevision(), hash.currentRevision());
        });
    }

    private static <T> CompletableFuture<T> validated(Runnable validation, Supplier<CompletableFuture<T>> read) {
        try {
            validation.run();
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(ExceptionMapper.ofRequest(e));
        }
        return read.get();
    }

    private <T> CompletableFuture<T> readLarge(
            ReadLevel level, BooleanSupplier isLong, Function<KeySpace, T> evaluation) {
        return read(
                level,
                () -> isLong.getAsBoolean() ? threads.lists() : threads.reads(),
                () -> state.use(store -> store.read(evaluation)));
    }

    /**
     * Returns whether the range may read more than {@link #SHORT_KEYS_MAX} keys. A small limit helps only if the result
     * is in key order, because any other order requires scanning the whole range.
     */
    private boolean isLong(Op.Range range) {
        boolean limited = range.limit() > 0 && range.limit() <= SHORT_KEYS_MAX && range.isNaturalOrder();
        return !limited && holdsMany(range.keys());
    }

    private boolean isLong(Txn txn) {
        return txn.compares().stream().anyMatch(compare -> holdsMany(compare.range()))
                || Stream.concat(txn.success().stream(), txn.failure().stream())
                        .anyMatch(op -> op instanceof Op.Range range
                                ? isLong(range)
                                : op instanceof Op.Nested nested && isLong(nested.txn()));
    }

    private boolean holdsMany(KeyRange keys) {
        if (keys.single()) {
            return false;
        }
        try {
            Boolean many = state.tryUse(store -> store.holdsMoreThan(keys, SHORT_KEYS_MAX));
            return many == null || many; // null means that the database is being replaced, so the read will wait long
        } catch (DatastoreException closed) {
            return false; // the store is unavailable; running the read will report that
        }
    }

    /**
     * Runs a single-key or count read. It runs on the calling thread if it needs neither another member nor the disk,
     * which is faster than a thread handoff. A read that must wait for a Raft read index never runs on the Raft thread
     * that delivers the index. It returns to its {@link RequestLoop}, which has to wake up for the response anyway, or
     * else runs on the read pool.
     *
     * @param newestOf the key, if the read is for the latest version of a single key; otherwise null
     */
    private <T> CompletableFuture<T> readSmall(
            ReadLevel level, @Nullable Bytes newestOf, Function<KeySpace, T> evaluation) {
        CompletableFuture<T> result = new CompletableFuture<>();
        RequestPhases phases = RequestPhases.current();
        if (level == ReadLevel.LINEARIZABLE) {
            phases.enter(Phase.READ_INDEX);
            Executor loop = RequestLoop.current();
            if (loop != null) {
                loopBarriers.add(loop, result, () -> readHereOrQueue(newestOf, evaluation, result, phases));
                return result;
            }
            CompletableFuture<Void> barrier = barriers.pass();
            if (!barrier.isDone() || barrier.isCompletedExceptionally()) {
                after(barrier, result, () -> {
                    phases.enter(Phase.READ);
                    small.add(newestOf, evaluation, result);
                });
                return result;
            }
        }
        readHereOrQueue(newestOf, evaluation, result, phases);
        return result;
    }

    private <T> void readHereOrQueue(
            @Nullable Bytes newestOf,
            Function<KeySpace, T> evaluation,
            CompletableFuture<T> result,
            RequestPhases phases) {
        phases.enter(Phase.READ);
        outcomes.complete(result, () -> state.tryUse(store -> store.readInMemory(evaluation)));
        if (!result.isDone()) {
            small.add(newestOf, evaluation, result);
        }
    }

    /**
     * Runs {@code read} on a thread of {@code pool}. A linearizable read first waits until this member has applied a
     * Raft read index, and chooses the pool only after that.
     */
    private <T> CompletableFuture<T> read(ReadLevel level, Supplier<Executor> pool, Supplier<T> read) {
        CompletableFuture<T> result = new CompletableFuture<>();
        RequestPhases phases = RequestPhases.current();
        if (level == ReadLevel.LINEARIZABLE) {
            phases.enter(Phase.READ_INDEX);
            after(barriers.pass(), result, () -> run(pool.get(), result, read, phases));
        } else {
            run(pool.get(), result, read, phases);
        }
        return result;
    }

    private static void after(CompletableFuture<Void> barrier, CompletableFuture<?> result, Runnable read) {
        barrier.whenComplete((passed, failure) -> {
            if (failure == null) {
                read.run();
            } else {
                result.completeExceptionally(ExceptionMapper.of(failure));
            }
        });
    }

    private <T> void run(Executor pool, CompletableFuture<T> result, Supplier<T> read, RequestPhases phases) {
        phases.enter(Phase.QUEUE);
        try {
            pool.execute(() -> {
                phases.enter(Phase.READ);
                outcomes.complete(result, read);
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(ReadOutcomes.overloaded());
        }
    }
}
