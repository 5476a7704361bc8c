package io.quorlite.internal.kv.read;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.mvcc.ResultMemory;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Completes a read's future with its result or a mapped exception. Thread-safe. */
final class ReadOutcomes {
    private final Consumer<Throwable> fatal;

    /** @param fatal receives unexpected errors, such as an unreadable or corrupt database */
    ReadOutcomes(Consumer<Throwable> fatal) {
        this.fatal = fatal;
    }

    /**
     * Completes {@code result} with what {@code read} returns or throws. Leaves it incomplete if {@code read} returns
     * null.
     */
    <T> void complete(CompletableFuture<T> result, Supplier<? extends @Nullable T> read) {
        T value;
        try {
            value = read.get();
        } catch (MvccException | AuthException | DatastoreException refused) {
            result.completeExceptionally(ExceptionMapper.ofAuthorized(refused));
            return;
        } catch (ResultMemory.ExceededException e) {
            result.completeExceptionally(ExceptionMapper.ofResult(e));
            return;
        } catch (RuntimeException | Error e) {
            fatal.accept(e);
            result.completeExceptionally(ExceptionMapper.ofRead(e));
            return;
        }
        if (value != null) {
            result.complete(value);
        }
    }

    static DatastoreException overloaded() {
        return new DatastoreException(
                DatastoreException.Kind.OVERLOADED, "too many reads are waiting, or the store is closing");
    }
}
