package io.quorlite.internal.kv.write;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.mvcc.TxnFootprint;
import io.quorlite.mvcc.Txn;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write that depends on a corrupt row out of the only voter's log. That voter could not apply the entry, and
 * must not guess its effect, because a backup or a later member applies the entry to the intact row. Later writes wait
 * for a check that reads the disk, so all writes keep their order. Thread-safe.
 */
final class VerifiedInputs {
    private static final int WAITING_MAX = 10_000;
    private static final CompletableFuture<?> NO_CHECK = CompletableFuture.completedFuture(true);

    private record Waiting(CompletableFuture<?> check, Runnable proceed) {}

    private final BooleanSupplier onlyVoter;
    private final BiFunction<Txn, Caller, CompletableFuture<?>> verify;
    private final Queue<Waiting> waiting = new ArrayDeque<>(); // guarded by this
    private volatile boolean busy; // whether a thread or a check's callback will drain the queue

    VerifiedInputs(BooleanSupplier onlyVoter, BiFunction<Txn, Caller, CompletableFuture<?>> verify) {
        this.onlyVoter = onlyVoter;
        this.verify = verify;
    }

    /** Calls {@code proposal} unless a row that {@code command} depends on is unreadable. Does not block. */
    <T> CompletableFuture<T> admit(Caller caller, Command command, Supplier<CompletableFuture<T>> proposal) {
        CompletableFuture<?> check = command instanceof Command.Write write
                        && !TxnFootprint.inputs(write.txn()).isEmpty()
                        && onlyVoter.getAsBoolean()
                ? verify.apply(write.txn(), caller)
                : NO_CHECK;
        if (!busy && check.isDone() && !check.isCompletedExceptionally()) {
            return proposal.get();
        }
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        CompletableFuture<T> result =
                ExceptionMapper.translated(due.thenCompose(now -> check).thenCompose(intact -> proposal.get()));
        synchronized (this) {
            if (waiting.size() >= WAITING_MAX) {
                return CompletableFuture.failedFuture(new DatastoreException(
                        DatastoreException.Kind.OVERLOADED,
                        "this member is overloaded: " + WAITING_MAX
                                + " writes are waiting for a disk read; retry later"));
            }
            waiting.add(new Waiting(check, () -> due.complete(true)));
            if (busy) {
                return result;
            }
            busy = true;
        }
        drain();
        return result;
    }

    private void drain() {
        for (Waiting next = next(); next != null; next = next()) {
            Runnable proceed = next.proceed;
            if (!next.check.isDone()) {
                var unused = next.check.whenComplete((intact, failure) -> {
                    proceed.run();
                    drain();
                });
                return;
            }
            proceed.run();
        }
    }

    private synchronized @Nullable Waiting next() {
        busy = !waiting.isEmpty();
        return waiting.poll();
    }
}
