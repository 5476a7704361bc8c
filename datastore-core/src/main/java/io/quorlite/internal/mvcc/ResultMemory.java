package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.RowView;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A shared heap limit for the results of concurrent requests. Thread-safe. */
public final class ResultMemory {
    /**
     * The granularity, in bytes, with which a request reserves memory from the shared limit. A result of up to this
     * size reserves nothing and is never rejected.
     */
    static final long STEP_BYTES = 16 << 10;

    /** The heap that a row takes in a result and in its response, apart from its key and value. */
    private static final int ROW_BYTES = 200;

    private final long limitBytes;
    private long reservedBytes; // guarded by this

    public ResultMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns a budget that accepts any result. */
    public static Budget unlimited() {
        return new ResultMemory(Long.MAX_VALUE).open();
    }

    /**
     * Returns a budget for applying a write whose result no client on this member waits for. The budget starts as
     * {@linkplain Budget#isDiscarded discarded}, so no rows are read to build the result.
     */
    public static Budget discarding() {
        Budget budget = unlimited();
        budget.discarded = true;
        return budget;
    }

    /**
     * Returns an upper bound for the heap used by {@code rows} rows whose keys and values total {@code payloadBytes}.
     */
    public static long bytesOf(long rows, long payloadBytes) {
        return rows * ROW_BYTES + payloadBytes;
    }

    static long bytesOf(RowView row) {
        return bytesOf(1, (long) row.key().length() + row.valueLength());
    }

    /** Returns the budget of one request. Closing the budget releases its memory. */
    public Budget open() {
        return new Budget();
    }

    private synchronized long reserve(long bytes) {
        reservedBytes += bytes;
        return reservedBytes;
    }

    /**
     * The memory that one request's result has reserved from the shared {@link ResultMemory} limit. Not thread-safe.
     */
    public final class Budget implements AutoCloseable {
        private long used;
        private long reserved;
        private boolean discarded;
        private Predicate<RuntimeException> tolerable = failure -> false;
        private @Nullable RuntimeException readFailure;

        private Budget() {}

        /** Selects the read errors that cost a write only its result, and returns this budget. */
        public Budget tolerating(Predicate<RuntimeException> errors) {
            tolerable = errors;
            return this;
        }

        /** Returns the read error for which the result was discarded, or null. */
        public @Nullable RuntimeException readFailure() {
            return readFailure;
        }

        /** Runs a read that only a write's result needs. Returns null if the result is discarded. */
        <T> @Nullable T read(Supplier<@Nullable T> read) {
            try {
                return discarded ? null : read.get();
            } catch (ExceededException e) {
                return null;
            } catch (RuntimeException e) {
                if (!tolerable.test(e)) {
                    throw e;
                }
                readFailure = e;
                discarded = true;
                return null;
            }
        }

        /**
         * Returns whether the request's result omits its key-value pairs, because they exceeded the memory limit or no
         * client waits for them.
         */
        public boolean isDiscarded() {
            return discarded;
        }

        /**
         * Charges the memory of a result row to this budget.
         *
         * @throws ExceededException if the limit shared by all requests is exceeded; {@link #isDiscarded} is then true
         */
        void take(RowView row) {
            used += bytesOf(row);
            if (used > reserved + STEP_BYTES) {
                long more = used - reserved;
                reserved = used;
                if (reserve(more) > limitBytes) {
                    discarded = true;
                    throw new ExceededException(limitBytes, used > limitBytes);
                }
            }
        }

        /** Lets this request reuse the memory of a row that it has dropped. */
        void release(RowView row) {
            used -= bytesOf(row);
        }

        @Override
        public void close() {
            if (reserved > 0) {
                var unused = reserve(-reserved);
            }
            reserved = 0;
            used = 0;
        }
    }

    /** Thrown if a result exceeds the memory limit. */
    public static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final long limitBytes;
        private final boolean alone;

        private ExceededException(long limitBytes, boolean alone) {
            super("the result exceeds " + limitBytes + " bytes", null, false, false);
            this.limitBytes = limitBytes;
            this.alone = alone;
        }

        public long limitBytes() {
            return limitBytes;
        }

        /** Returns whether the result exceeds the limit even if no other request holds memory. */
        public boolean isAlone() {
            return alone;
        }
    }
}
