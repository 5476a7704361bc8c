package io.quorlite.sql;

import io.quorlite.jdbc.session.Column;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes a statement's rows as they are read. */
interface Answers {
    int VALUE_BYTES = 32;

    /** Nobody wants them. */
    Answers UNREAD = new Answers() {
        @Override
        public void columns(List<Column> columns) {}

        @Override
        public void row(@Nullable Object[] values) {}
    };

    /** Comes before the first row, and only where the statement gives rows. */
    void columns(List<Column> columns);

    void row(@Nullable Object[] values);

    /**
     * Is called before {@code bytes} of heap are allocated for the next row.
     *
     * @throws SessionMemory.LimitException to end the statement
     */
    default void charge(long bytes) {}

    /** About what a row takes in memory. */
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

    /** Keeps them in memory, up to a bound. */
    final class Kept implements Answers {
        static final long BYTES_MAX = 64L << 20;

        private final List<@Nullable Object[]> rows = new ArrayList<>();
        private @Nullable List<Column> columns;
        private long bytes;
        private final SessionMemory.Account account;

        Kept() {
            this(SessionMemory.unlimited());
        }

        Kept(SessionMemory.Account account) {
            this.account = account;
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
            bytes += Answers.bytes(values);
            if (bytes <= BYTES_MAX) {
                rows.add(values);
            }
        }

        static SqlFailure tooLarge() {
            return new SqlFailure(
                    SqlFailure.Kind.TOO_LARGE,
                    "an answer has " + BYTES_MAX
                            + " bytes at most in a transaction that may write; ask for it in one that"
                            + " only reads, or in none");
        }

        boolean isTooLarge() {
            return bytes > BYTES_MAX;
        }

        /** Null where the statement gives none. */
        @Nullable SqlRows rows() {
            return columns == null ? null : new SqlRows(columns, rows, null);
        }
    }
}
