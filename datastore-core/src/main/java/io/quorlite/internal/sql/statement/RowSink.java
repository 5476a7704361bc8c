package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.Column;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A consumer of a statement's result rows, called as they are read. */
public interface RowSink {
    int VALUE_BYTES = 32;

    /** Discards all rows. */
    RowSink DISCARD = new RowSink() {
        @Override
        public void columns(List<Column> columns) {}

        @Override
        public void row(@Nullable Object[] values) {}
    };

    /** Receives the result columns before the first row. Not called for a statement without a result set. */
    void columns(List<Column> columns);

    void row(@Nullable Object[] values);

    /**
     * Accounts for {@code bytes} of heap before they are allocated for the next row.
     *
     * @throws SessionMemory.LimitException to abort the statement
     */
    default void charge(long bytes) {}

    /**
     * Returns whether a TEXT value that is not valid UTF-8 arrives as its bytes, as a client needs it. Otherwise the
     * value arrives as a string with replacement characters, which the hashes of release 0.2 depend on.
     */
    default boolean keepsInvalidText() {
        return false;
    }

    /** Estimates the heap size of a row, in bytes. */
    static long bytes(@Nullable Object[] values) {
        long bytes = 0;
        for (Object value : values) {
            bytes += VALUE_BYTES;
            if (value instanceof String text) {
                bytes += 2L * text.length();
            } else if (value instanceof byte[] blob) {
                bytes += blob.length;
            }
        }
        return bytes;
    }

    /** A consumer that buffers rows in memory, up to {@link #BYTES_MAX}. */
    final class Buffer implements RowSink {
        static final long BYTES_MAX = 64L << 20;

        private final List<@Nullable Object[]> rows = new ArrayList<>();
        private @Nullable List<Column> columns;
        private long bytes;
        private final SessionMemory.Account account;
        private final boolean forClient;

        /** Creates a buffer for one of Quorlite's own queries. */
        public Buffer() {
            this.account = SessionMemory.unlimited();
            this.forClient = false;
        }

        /** Creates a buffer for a client's statement, whose rows are charged to {@code account}. */
        public Buffer(SessionMemory.Account account) {
            this.account = account;
            this.forClient = true;
        }

        @Override
        public boolean keepsInvalidText() {
            return forClient;
        }

        @Override
        public void charge(long more) {
            if (isTooLarge()) {
                throw new SessionMemory.LimitException(tooLarge());
            }
            account.charge(more);
        }

        @Override
        public void columns(List<Column> described) {
            columns = described;
        }

        @Override
        public void row(@Nullable Object[] values) {
            bytes += RowSink.bytes(values);
            if (bytes <= BYTES_MAX) {
                rows.add(values);
            }
        }

        public static SqlFailure tooLarge() {
            return new SqlFailure(
                    SqlFailure.Kind.TOO_LARGE,
                    "the result exceeds the limit of " + BYTES_MAX
                            + " bytes for a read-write transaction; run the query in a read-only transaction or in"
                            + " auto-commit mode");
        }

        public boolean isTooLarge() {
            return bytes > BYTES_MAX;
        }

        /** Returns the buffered rows, or null if the statement has no result set. */
        public @Nullable SqlRows rows() {
            return columns == null ? null : new SqlRows(columns, rows, null);
        }
    }
}
