package io.quorlite.sql;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that all SQL sessions together use for result rows, aggregates and the statements of open transactions. Only a client's own
 * statement is charged, never the application of a log entry. Thread-safe.
 */
final class SessionMemory {
    /** Shared by all members in this JVM, like the heap. */
    static final SessionMemory OF_PROCESS =
            new SessionMemory(Runtime.getRuntime().maxMemory() / 4);

    /** The heap that each session may use beyond the limit, so that small statements always work. Also the unit in which a session reserves memory. */
    static final long ALLOWANCE_BYTES = 32 << 10;

    private final long bytesMax;
    private final AtomicLong reserved = new AtomicLong();

    SessionMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns an account with no memory limit. */
    static Account unlimited() {
        return new SessionMemory(Long.MAX_VALUE).open();
    }

    Account open() {
        return new Account();
    }

    long reservedBytes() {
        return reserved.get();
    }

    /** Ends a statement from within a callback that cannot throw {@link SqlFailure}. */
    static final class LimitException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final SqlFailure failure;

        LimitException(SqlFailure failure) {
            super(failure.getMessage(), null, false, false);
            this.failure = failure;
        }

        SqlFailure failure() {
            return failure;
        }
    }

    /** The memory usage of one session. Not thread-safe. */
    final class Account {
        private long usedBytes;
        private long reservedBytes;

        long usedBytes() {
            return usedBytes;
        }

        /**
         * Charges memory that the caller is about to allocate.
         *
         * @throws LimitException if that would exceed the limit
         */
        void charge(long bytes) {
            long missing = usedBytes + bytes - ALLOWANCE_BYTES - reservedBytes;
            if (missing > 0) {
                long more = Math.max(missing, ALLOWANCE_BYTES);
                if (reserved.getAndUpdate(now -> now + more > bytesMax ? now : now + more) + more > bytesMax) {
                    throw new LimitException(failure(reservedBytes + more > bytesMax));
                }
                reservedBytes += more;
            }
            usedBytes += bytes;
        }

        private SqlFailure failure(boolean alone) {
            String remedy = "read large results in auto-commit mode or in a read-only transaction, which stream them";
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
        boolean isScarce() {
            return usedBytes > ALLOWANCE_BYTES / 2 && reserved.get() > bytesMax - bytesMax / 8;
        }

        /** Sets the usage to what the session still holds, and releases the rest. Never fails. */
        void settle(long bytes) {
            usedBytes = Math.max(0, bytes);
            long needed = Math.max(0, usedBytes - ALLOWANCE_BYTES);
            if (needed != reservedBytes) {
                reserved.addAndGet(needed - reservedBytes);
                reservedBytes = needed;
            }
        }
    }
}
