package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import io.quorlite.jdbc.session.internal.DecimalText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One call on a remote SQL session, and its wire format.
 *
 * @param discarded the ids of the cursors to close first
 * @param begin the transaction to begin before {@code step}; null if there is none
 * @param step the operation to perform, such as an execution, a fetch or a commit
 */
record SessionCall(List<Long> discarded, @Nullable Transaction begin, Step step) {
    private static final int EXECUTE = 1;
    private static final int DESCRIBE = 2;
    private static final int FETCH = 3;
    private static final int COMMIT = 4;
    private static final int ROLLBACK = 5;
    private static final int PROBE = 6;

    /** An execution that binds a date. It has its own kind, so that a server without the date record rejects it. */
    private static final int EXECUTE_WITH_DATES = 7;

    /**
     * The maximum number of parameter sets (batch entries) in one call. It equals the maximum number of statements in a
     * transaction.
     */
    static final int SETS_MAX = 100_000;

    private static final int OBJECT_BYTES = 24;
    private static final int REFERENCE_BYTES = 4;

    private static final int IMMEDIATE = 1;
    private static final int READ_ONLY = 2;
    private static final int WITHOUT_KEYS = 1 << 2;
    private static final int GUARD_DROPS = 1 << 3;
    private static final int RESTRICTED = 1 << 4; // releases before 0.7 neither set nor read this flag

    /**
     * The operation that a call on a remote SQL session performs: execute, describe, fetch, commit, roll back or check
     * liveness.
     */
    sealed interface Step {}

    record Execute(Request request) implements Step {}

    record Describe(String sql) implements Step {}

    record Fetch(long cursor, int rows) implements Step {}

    record Commit() implements Step {}

    record Rollback() implements Step {}

    /** A liveness check for {@code Connection.isValid()}: tests whether the database responds within the timeout. */
    record Probe(int timeoutMillis) implements Step {}

    /**
     * Encodes this call.
     *
     * @throws TooLongException if it exceeds {@code bytesMax}
     */
    byte[] encode(int bytesMax) {
        ByteWriter out = new ByteWriter(bytesMax);
        out.octet(kind()).number(discarded.size());
        discarded.forEach(out::number);
        out.octet(begin == null ? 0 : 1);
        if (begin != null) {
            write(out, begin);
        }
        if (step instanceof Execute execute) {
            write(out, execute.request());
        } else if (step instanceof Describe describe) {
            out.text(describe.sql());
        } else if (step instanceof Fetch fetch) {
            out.number(fetch.cursor()).number(fetch.rows());
        } else if (step instanceof Probe probe) {
            out.number(probe.timeoutMillis());
        }
        return out.toBytes();
    }

    private int kind() {
        if (step instanceof Execute execute) {
            return execute.request().dates() == Request.Dates.BOUND ? EXECUTE_WITH_DATES : EXECUTE;
        }
        if (step instanceof Describe) {
            return DESCRIBE;
        }
        if (step instanceof Fetch) {
            return FETCH;
        }
        if (step instanceof Probe) {
            return PROBE;
        }
        return step instanceof Commit ? COMMIT : ROLLBACK;
    }

    private static void write(ByteWriter out, Transaction transaction) {
        out.number((transaction.immediate() ? IMMEDIATE : 0)
                        | (transaction.readOnly() ? READ_ONLY : 0)
                        | (transaction.foreignKeys() ? 0 : WITHOUT_KEYS)
                        | (transaction.guardDrops() ? GUARD_DROPS : 0)
                        | (transaction.restricted() ? RESTRICTED : 0))
                .number(transaction.reads().ordinal());
    }

    private static void write(ByteWriter out, Request request) {
        out.text(request.sql()).number(request.parameters().size());
        for (@Nullable Object[] values : request.parameters()) {
            out.number(values.length);
            for (Object value : values) {
                out.value(value instanceof DecimalText decimal ? decimal.text() : value);
            }
        }
        out.number(request.pageRows()).number(request.timeoutMillis());
        write(out, request.transaction());
        out.octet(request.rowids() ? 1 : 0);
        // Releases before 0.7 neither write nor read the rest.
        out.octet(request.dates().ordinal());
        for (int set = 0; set < request.parameters().size(); set++) {
            @Nullable Object[] values = request.parameters().get(set);
            for (int i = 0; i < values.length; i++) {
                if (values[i] instanceof DecimalText) {
                    out.number(set + 1).number(i);
                }
            }
        }
        out.number(0);
    }

    /**
     * Returns whether the encoded call in the reader executes SQL, and so may need much memory. Does not consume any
     * input.
     */
    static boolean isExecute(ByteReader in) {
        return in.peek() == EXECUTE || in.peek() == EXECUTE_WITH_DATES;
    }

    /**
     * Decodes a call.
     *
     * @throws MalformedMessageException if it is malformed, or has a kind from a newer version
     */
    static SessionCall decode(ByteReader in) {
        return decode(in, bytes -> {});
    }

    /**
     * Decodes a call, whose values can take twenty times as much heap as their encoding.
     *
     * @param heap is called with the bytes that each list and each value takes, and may throw to stop the decoding
     */
    static SessionCall decode(ByteReader in, LongConsumer heap) {
        int kind = in.octet();
        List<Long> discarded = new ArrayList<>();
        for (int count = in.count(); count > 0; count--) {
            heap.accept(OBJECT_BYTES + 2 * REFERENCE_BYTES);
            discarded.add(in.number());
        }
        Transaction begin = in.octet() == 0 ? null : transaction(in);
        return new SessionCall(discarded, begin, step(kind, in, heap));
    }

    private static Step step(int kind, ByteReader in, LongConsumer heap) {
        return switch (kind) {
            case EXECUTE, EXECUTE_WITH_DATES -> new Execute(request(in, heap));
            case DESCRIBE -> new Describe(in.text());
            case FETCH -> new Fetch(in.number(), in.integer());
            case COMMIT -> new Commit();
            case ROLLBACK -> new Rollback();
            case PROBE -> new Probe(in.integer());
            default -> throw new MalformedMessageException(unsupported(kind));
        };
    }

    /** Returns the error text for an unknown kind of call. All releases use this text, and it has no code. */
    private static String unsupported(int kind) {
        return "the server does not support request type " + kind + ": it runs an older version than the client";
    }

    /** Replaces the error of a server that has no date record. Returns any other error unchanged. */
    static SessionException explain(SessionException failure) {
        return failure.getMessage().equals(unsupported(EXECUTE_WITH_DATES))
                ? new SessionException(
                        Condition.DATE_CLASS,
                        "cannot bind a date in the default form, because a node runs a release before 0.7. Until the"
                                + " cluster is upgraded, name the form of the stored dates with the option date_class."
                                + " Release 0.6 used date_class=integer by default")
                : failure;
    }

    private static Transaction transaction(ByteReader in) {
        long flags = in.number();
        int level = in.integer();
        ReadLevel[] levels = ReadLevel.values();
        // An unknown read level from a newer client is served at the strongest level.
        ReadLevel reads = level < levels.length ? levels[level] : ReadLevel.LINEARIZABLE;
        return new Transaction(
                (flags & IMMEDIATE) != 0,
                (flags & READ_ONLY) != 0,
                reads,
                (flags & WITHOUT_KEYS) == 0,
                (flags & GUARD_DROPS) != 0,
                (flags & RESTRICTED) != 0);
    }

    private static Request request(ByteReader in, LongConsumer heap) {
        String sql = in.text();
        List<@Nullable Object[]> sets = new ArrayList<>();
        int count = in.count();
        if (count > SETS_MAX) {
            // limit the count, because an empty parameter set takes far more bytes in the heap than in the message
            throw new MalformedMessageException(
                    "the request has " + count + " parameter sets, and the limit is " + SETS_MAX);
        }
        for (; count > 0; count--) {
            int length = in.count();
            heap.accept(OBJECT_BYTES + (long) REFERENCE_BYTES * length);
            @Nullable Object[] values = new Object[length];
            for (int i = 0; i < values.length; i++) {
                values[i] = in.value();
                heap.accept(heapBytes(values[i]));
            }
            sets.add(values);
        }
        return new Request(sql, sets, in.integer(), in.integer(), transaction(in), in.octet() != 0, types(in, sets));
    }

    private static long heapBytes(@Nullable Object value) {
        if (value instanceof String text) {
            return 2L * OBJECT_BYTES + 2L * text.length();
        }
        return value == null ? 0 : OBJECT_BYTES + (value instanceof byte[] blob ? blob.length : 0);
    }

    /** Reads the end of a request: marks the decimals among {@code sets}, and returns the client's dates. */
    private static Request.Dates types(ByteReader in, List<@Nullable Object[]> sets) {
        if (in.remaining() == 0) {
            return Request.Dates.OLD_DRIVER;
        }
        int dates = in.octet();
        if (dates >= Request.Dates.values().length) {
            throw in.malformed("unknown form of dates " + dates);
        }
        for (int set = in.integer(); set > 0; set = in.integer()) {
            int index = in.integer();
            @Nullable Object[] values = set <= sets.size() ? sets.get(set - 1) : new Object[0];
            if (index >= values.length || !(values[index] instanceof String text)) {
                throw in.malformed("a decimal is not among the text parameters");
            }
            values[index] = new DecimalText(text);
        }
        return Request.Dates.values()[dates];
    }
}
