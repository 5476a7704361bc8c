package io.quorlite.datastore;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of an application's scalar SQL function; see {@link DatastoreConfig.Builder#sqlFunction}.
 *
 * <p>SQLite calls it from several threads at once, possibly while the calling thread holds the database's write lock.
 * So it must be thread-safe, should return quickly, and must not call the store. It should have no side effects: a
 * transaction that is replayed calls it again, and a transaction that called it may be rolled back.
 */
@FunctionalInterface
public interface ScalarFunction {
    /**
     * Computes the function's result.
     *
     * @param arguments each is a {@link Long}, {@link Double}, {@link String} or {@code byte[]}, or null for NULL
     * @return a value of one of the arguments' types, an {@link Integer}, {@link Short}, {@link Byte} or {@link Float},
     *     a {@link Boolean} for 1 or 0, or null for NULL. Any other type fails the statement
     * @throws Exception to fail the statement; the client receives the exception's class and message
     */
    @Nullable Object call(List<@Nullable Object> arguments) throws Exception;
}
