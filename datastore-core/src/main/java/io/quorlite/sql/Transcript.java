package io.quorlite.sql;

import io.quorlite.command.SqlStatement;
import io.quorlite.command.SqlStatement.Memory;
import io.quorlite.command.SqlValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a client asked in a transaction, and a hash of what it was told. Where the same questions get the same answers on a later
 * state, the transaction might as well have begun there. Not thread-safe.
 */
final class Transcript {
    /** Of texts and parameters; whoever asks more cannot ask it again. */
    private static final long BYTES_MAX = 2 * OwnTransaction.BYTES_MAX;

    private static final int QUESTION_BYTES = 64;

    private record Asked(String sql, List<SqlValue> parameters, long timeMillis, boolean rowids) {}

    private final long seed;
    private final Memory memory;
    private final SessionMemory.Account account;
    private final List<Asked> asked = new ArrayList<>();
    private final ResultHash told = new ResultHash(0);
    private long bytes;
    private boolean rowids = true;

    /**
     * @param seed of all chance in the transaction
     * @param memory what the client's earlier transactions left for it
     */
    Transcript(long seed, Memory memory) {
        this(seed, memory, SessionMemory.unlimited());
    }

    /** @param account is charged for the transaction's statements and results */
    Transcript(long seed, Memory memory, SessionMemory.Account account) {
        this.account = account;
        this.seed = seed;
        this.memory = memory;
    }

    SessionMemory.Account account() {
        return account;
    }

    /** Returns about how much heap the remembered statements take. */
    long heldBytes() {
        return Math.min(bytes, BYTES_MAX);
    }

    long seed() {
        return seed;
    }

    Memory memory() {
        return memory;
    }

    /** Whether its client is told {@link SqlResult#lastRowid} from now on: else it may become another one. */
    void tellRowids(boolean told) {
        rowids = told;
    }

    boolean tellsRowids() {
        return rowids;
    }

    /** Returns whether {@code test} holds for every SQL string that {@link #repeat} would run. */
    boolean allMatch(Predicate<String> test) {
        for (Asked question : asked) {
            if (!test.test(question.sql)) {
                return false;
            }
        }
        return true;
    }

    /** Whether all of it is remembered. */
    boolean isWhole() {
        return bytes <= BYTES_MAX;
    }

    /** Something that answers a client's statements. */
    interface Answering {
        StatementTraits traits(String sql) throws SqlFailure;

        /** @param ordinal of the question; the same question draws the same numbers when it is asked again */
        SqlResult execute(StatementTraits traits, List<SqlValue> parameters, long timeMillis, int ordinal)
                throws SqlFailure;
    }

    /** Asks, and remembers question and answer. What changed nothing and will not fail again the same way is not remembered. */
    SqlResult ask(Answering answering, String sql, List<SqlValue> parameters, long timeMillis) throws SqlFailure {
        SqlResult result;
        try {
            // Looked at again each time: the schema may be another one.
            result = answering.execute(answering.traits(sql), parameters, timeMillis, asked.size());
        } catch (SqlFailure failure) {
            if (failure.kind() == SqlFailure.Kind.STATEMENT) {
                add(new Asked(sql, parameters, timeMillis, rowids));
                told.ended(failure.code(), 0);
            }
            throw failure;
        }
        add(new Asked(sql, parameters, timeMillis, rowids));
        if (result.rows() != null) {
            result.rows().rows().forEach(told::row);
        }
        if (rowids) {
            told.row(new @Nullable Object[] {result.lastRowid()});
        }
        told.ended(0, result.changes());
        return result;
    }

    private void add(Asked question) {
        bytes += QUESTION_BYTES;
        for (SqlValue parameter : question.parameters) {
            bytes += parameter.bytes();
        }
        if (asked.isEmpty() || !question.sql.equals(asked.get(asked.size() - 1).sql)) {
            bytes += SqlStatement.textBytes(question.sql);
        }
        if (isWhole()) {
            asked.add(question);
        }
    }

    /**
     * Asks everything again.
     *
     * @throws SqlFailure a conflict, where the answers are others
     */
    void repeat(Answering answering) throws SqlFailure {
        Transcript again = new Transcript(seed, memory);
        for (Asked question : asked) {
            again.tellRowids(question.rowids);
            long usedBytes = account.usedBytes();
            try {
                again.ask(answering, question.sql, question.parameters, question.timeMillis);
            } catch (SqlFailure failure) {
                switch (failure.kind()) {
                    case STATEMENT -> {} // is in the hash, as it was before
                    case REFUSED, TOO_LARGE, ENDED ->
                        throw failure.code() == 0
                                ? changed()
                                : SqlFailure.conflict("cannot replay the transaction: "
                                        + failure.getMessage()); // there was an answer before
                    default -> throw failure;
                }
            } finally {
                account.settle(usedBytes); // the rows are only hashed
            }
        }
        if (!isWhole() || again.told.value() != told.value()) {
            throw changed();
        }
    }

    private static SqlFailure changed() {
        return SqlFailure.conflict("others changed what the transaction had read; repeat it");
    }
}
