package io.quorlite.datastore;

import io.quorlite.auth.Caller;
import io.quorlite.auth.RequestRights;
import io.quorlite.auth.Rights;
import io.quorlite.history.HistoryHash;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.InvalidRequestException;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeySpace;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.RangeEvaluator;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.ResultMemory;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnEvaluator;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.mvcc.TxnValidator;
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
 * Runs reads, linearizable ones after a read barrier: small ones that find all they need in memory on the thread that
 * asks, others on the read pool, the small ones among them several at a time; what may take long on threads of its
 * own. Each reads from one consistent view of the database: its revision is fixed first, rows and numbers are those of
 * that revision. Thread-safe; does not block.
 */
final class ReadPath {
    /** A read that looks at more keys than this is long, and waits for other long ones alone. */
    static final int SHORT_KEYS_MAX = 1_000;

    private final StoreState state;
    private final AppliedBarriers barriers;
    private final NodeThreads threads;
    private final ReadOutcomes outcomes;
    private final OperationCounts operations;
    private final SmallReads small;
    private final ResultMemory results;

    /**
     * @param readThreads how many {@link NodeThreads#reads} has
     * @param fatal hears of what is no refusal: the database cannot be read, or what it says is damaged
     */
    ReadPath(
            StoreState state,
            AppliedBarriers barriers,
            NodeThreads threads,
            int readThreads,
            HeapLimits heap,
            OperationCounts operations,
            Consumer<Throwable> fatal) {
        this.state = state;
        this.barriers = barriers;
        this.threads = threads;
        this.operations = operations;
        this.results = new ResultMemory(heap.resultBytes());
        this.outcomes = new ReadOutcomes(fatal);
        this.small = new SmallReads(state, threads.reads(), readThreads, outcomes);
    }

    CompletableFuture<RangeResult> range(Op.Range range, ReadLevel level, Caller caller) {
        return range(range, level, RangeResult::sink, caller);
    }

    /** @param sinks makes what takes the rows; once more where a read has to begin again */
    <T> CompletableFuture<T> range(Op.Range range, ReadLevel level, Supplier<RangeSink<T>> sinks, Caller caller) {
        Function<KeySpace, T> evaluation = keys -> {
            rights(caller).requireRead(range.keys());
            return evaluate(keys, range, sinks.get());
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
     * To be asked for within an evaluation: the revision that is read is fixed by then, and rights are never older than what
     * is visible. What is older than they are the caller may read, too, by its revision.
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

    /** @param txn one that cannot write */
    CompletableFuture<TxnResult> txn(Txn txn, int operationsMax, ReadLevel level, Caller caller) {
        return validated(
                () -> TxnValidator.validate(txn, operationsMax),
                () -> readLarge(level, () -> isLong(txn), keys -> {
                    TxnResult result = evaluate(keys, txn, caller);
                    operations.add(result);
                    return result;
                }));
    }

    /** Evaluates a read-only transaction on the local data, only to find out whether its result fits in memory. */
    CompletableFuture<Long> measure(Txn txn, Caller caller) {
        return readLarge(
                ReadLevel.SERIALIZABLE,
                () -> true,
                keys -> evaluate(keys, txn, caller).revision());
    }

    private TxnResult evaluate(KeySpace keys, Txn txn, Caller caller) {
        RequestRights.require(rights(caller), txn, state.leases());
        try (ResultMemory.Budget budget = results.open()) {
            return TxnEvaluator.read(keys, txn, keys.currentRevision(), budget);
        }
    }

    /** Completes with the revision that a linearizable read finds. */
    CompletableFuture<Long> check() {
        return read(ReadLevel.LINEARIZABLE, threads::reads, state::revision);
    }

    CompletableFuture<HashResult> hash(long revision) {
        return read(ReadLevel.SERIALIZABLE, threads::hashes, () -> {
            HistoryHash hash = state.use(store -> store.hash(revision));
            return new HashResult(hash.hash(), hash.revision(), hash.compactRevision(), hash.currentRevision());
        });
    }

    private static <T> CompletableFuture<T> validated(Runnable validation, Supplier<CompletableFuture<T>> read) {
        try {
            validation.run();
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(Refusals.ofRequest(e));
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

    /** A limit helps where it stops the scan. */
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
            Boolean many = state.useAtOnce(store -> store.holdsMoreThan(keys, SHORT_KEYS_MAX));
            return many == null || many; // null: another database is just put in place, which takes long
        } catch (DatastoreException closed) {
            return false; // the read will be told
        }
    }

    /**
     * A read that needs neither another member nor the disk is over before another thread would have
     * begun with it. One whose barrier is passed later goes to the pool: the thread that passes it has
     * many to let through, and other members to hear.
     *
     * @param newestOf the key whose newest version is wanted, if that is what it is
     */
    private <T> CompletableFuture<T> readSmall(
            ReadLevel level, @Nullable Bytes newestOf, Function<KeySpace, T> evaluation) {
        CompletableFuture<T> result = new CompletableFuture<>();
        if (level == ReadLevel.LINEARIZABLE) {
            CompletableFuture<Void> barrier = barriers.pass();
            if (!barrier.isDone() || barrier.isCompletedExceptionally()) {
                after(barrier, result, () -> small.add(newestOf, evaluation, result));
                return result;
            }
        }
        outcomes.complete(result, () -> state.useAtOnce(store -> store.readInMemory(evaluation)));
        if (!result.isDone()) {
            small.add(newestOf, evaluation, result);
        }
        return result;
    }

    /**
     * Completes on a thread of {@code pool}, which is asked for when it is
     * needed, with what {@code read} returns there.
     */
    private <T> CompletableFuture<T> read(ReadLevel level, Supplier<Executor> pool, Supplier<T> read) {
        CompletableFuture<T> result = new CompletableFuture<>();
        if (level == ReadLevel.LINEARIZABLE) {
            after(barriers.pass(), result, () -> run(pool.get(), result, read));
        } else {
            run(pool.get(), result, read);
        }
        return result;
    }

    private static void after(CompletableFuture<Void> barrier, CompletableFuture<?> result, Runnable read) {
        barrier.whenComplete((passed, failure) -> {
            if (failure == null) {
                read.run();
            } else {
                result.completeExceptionally(Refusals.of(failure));
            }
        });
    }

    private <T> void run(Executor pool, CompletableFuture<T> result, Supplier<T> read) {
        try {
            pool.execute(() -> outcomes.complete(result, read));
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(ReadOutcomes.overloaded());
        }
    }
}
