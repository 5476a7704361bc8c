package io.quorlite.server.internal.hrana;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The body of an HTTP request.
 *
 * @param baton the baton of the stream to continue; null to open a stream
 * @param operations the protocol's stream requests; exactly one, except in a pipeline
 */
record HranaRequest(@Nullable String baton, List<Operation> operations, Form form) {
    /**
     * The endpoint of a request. {@code EXECUTE} and {@code BATCH} belong to Hrana version 1, in which a stream lasts
     * for one request.
     */
    enum Form {
        PIPELINE,
        CURSOR,
        EXECUTE,
        BATCH
    }

    sealed interface Operation {}

    /** An SQL string, or the id of a stored one if {@code text} is null. */
    record SqlSource(@Nullable String text, int id) {}

    record Execute(
            SqlSource sql,
            List<@Nullable Object> arguments,
            Map<String, @Nullable Object> namedArguments,
            boolean wantsRows)
            implements Operation {}

    record Batch(List<Step> steps) implements Operation {}

    record Sequence(SqlSource sql) implements Operation {}

    record Describe(SqlSource sql) implements Operation {}

    record StoreSql(int id, String text) implements Operation {}

    record CloseSql(int id) implements Operation {}

    record GetAutocommit() implements Operation {}

    record Close() implements Operation {}

    record Step(Predicate<Progress> condition, Execute statement) {}

    /** The state that the condition of a batch step tests. A skipped step has neither succeeded nor failed. */
    record Progress(BitSet succeeded, BitSet failed, BooleanSupplier autocommit) {}
}
