package io.quorlite.internal.sql.common;

import io.quorlite.common.internal.HeapBudget;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that all SQL sessions together use for result rows, aggregates and the statements of open
 * transactions. Applies only to statements that run on behalf of a client; applying committed log entries is never
 * limited. Thread-safe.
 */
public final class SessionMemory {
    /** The default limit: a quarter of the maximum heap, shared by all members that run in this JVM. */
    public static final SessionMemory OF_PROCESS = new SessionMemory(HeapBudget.bytes() / 4);

    /**
     * The heap that each session may use without counting against the shared limit, so that small statements always
     * work. Also the minimum amount that a session reserves at a time.
     */
    static final long ALLOWANCE_BYTES = 32 << 10;

    private final long bytesMax;
    private final AtomicLong reserved = new AtomicLong();
    private final AtomicInteger unmeasuredCopies = new AtomicInteger();

    SessionMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns an account with no memory limit. */
    public static Account unlimited() {
        return new SessionMemory(Long.MAX_VALUE).open();
    }

    public Account open() {
        return new Account();
    }

    long reservedBytes() {
        return reserved.get();
    }

    /**
     * An unchecked wrapper for the {@link SqlFailure} of an exceeded memory limit. It aborts a statement from within
     * callbacks that cannot throw checked exceptions.
     */
    public static final class LimitException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final SqlFailure failure;

        public LimitException(SqlFailure failure) {
            super(failure.getMessage(), null, false, false);
            this.failure = failure;
        }

        public SqlFailure failure() {
            return failure;
        }
    }

    /** The memory usage of one session. Not thread-safe. */
    public final class Account {
        private long usedBytes;
        private long reservedBytes;

        public long usedBytes() {
            return usedBytes;
        }

        /**
         * Charges memory that the caller is about to allocate.
         *
         * @throws LimitException if that would exceed the limit
         */
        public void charge(long bytes) {
            charge(bytes, "read large results in auto-commit mode or in a read-only transaction, which stream them");
        }

        void charge(long bytes, String remedy) {
            long missing = usedBytes + bytes - ALLOWANCE_BYTES - reservedBytes;
            if (missing > 0) {
                long more = Math.max(missing, ALLOWANCE_BYTES);
                if (reserved.getAndUpdate(now -> now + more > bytesMax ? now : now + more) + more > bytesMax) {
                    throw new LimitException(failure(reservedBytes + more > bytesMax, remedy));
                }
                reservedBytes += more;
            }
            usedBytes += bytes;
        }

        /**
         * Returns whether the caller may copy one result value first, and charge its size to this account afterwards.
         * That is allowed if the shared limit has enough free memory for all such copies in progress, even if each
         * value has the maximum size. If the result is true, the caller must later call {@link #endUnmeasuredCopy}.
         */
        public boolean beginUnmeasuredCopy() {
            int copies = unmeasuredCopies.get();
            return (copies + 1L) * StatementLimits.VALUE_BYTES_MAX <= bytesMax - reserved.get()
                    && unmeasuredCopies.compareAndSet(copies, copies + 1);
        }

        public void endUnmeasuredCopy() {
            unmeasuredCopies.decrementAndGet();
        }

        private SqlFailure failure(boolean alone, String remedy) {
            return alone
                    ? new SqlFailure(
                            SqlFailure.Kind.TOO_LARGE,
                            "this session needs more than " + bytesMax
                                    + " bytes of heap, the limit for all SQL sessions of this member; " + remedy
                                    + ", or increase the heap")
                    : SqlFailure.ofLimit(
                            SqlFailure.NO_MEMORY,
                            "the SQL sessions of this member have reached their heap limit of " + bytesMax
                                    + " bytes; retry later, or " + remedy);
        }

        /** Returns whether a page of a streamed result should end early, because little memory is left. */
        public boolean isScarce() {
            return usedBytes > ALLOWANCE_BYTES / 2 && reserved.get() > bytesMax - bytesMax / 8;
        }

        /**
         * Sets this session's memory usage to {@code bytes}, the amount that it still holds after a call, and returns
         * any excess reservation to the shared limit. Never fails.
         */
        public void settle(long bytes) {
            usedBytes = Math.max(0, bytes);
            long needed = Math.max(0, usedBytes - ALLOWANCE_BYTES);
            if (needed != reservedBytes) {
                reserved.addAndGet(needed - reservedBytes);
                reservedBytes = needed;
            }
        }
    }
}
