package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.server.internal.hrana.HranaRequest.Batch;
import io.quorlite.server.internal.hrana.HranaRequest.Describe;
import io.quorlite.server.internal.hrana.HranaRequest.Execute;
import io.quorlite.server.internal.hrana.HranaRequest.Operation;
import io.quorlite.server.internal.hrana.HranaRequest.Sequence;
import io.quorlite.server.internal.hrana.HranaRequest.SqlSource;
import io.quorlite.server.internal.hrana.HranaRequest.StoreSql;
import java.util.List;
import java.util.stream.Stream;

/**
 * A conservative analysis, by keywords, of what operations that have not run yet would do to the state of a stream.
 * Stateless.
 */
final class StreamEffects {
    private StreamEffects() {}

    /** Returns whether the operations only query and modify rows, and so leave the stream's state as it is. */
    static boolean keepState(List<Operation> operations) {
        return operations.stream().noneMatch(StoreSql.class::isInstance)
                && sources(operations).allMatch(source -> source.text() != null)
                && statements(operations).allMatch(text -> text.onlyReads() || text.changesRows());
    }

    /**
     * Returns whether the first statement of the operations is a {@code ROLLBACK}. A {@code describe} request for a
     * {@code ROLLBACK} counts too, because some clients describe a statement before they run it.
     */
    static boolean startWithRollback(List<Operation> operations) {
        List<Operation> running = operations.stream()
                .map(operation -> operation instanceof Describe describe ? new Sequence(describe.sql()) : operation)
                .toList();
        return statements(running).limit(1).anyMatch(SqlText::rollsBack);
    }

    /** Returns whether the operations write, and then end a transaction that they have not begun. */
    static boolean finishTransaction(List<Operation> operations) {
        boolean wrote = false;
        for (SqlText text : statements(operations).toList()) {
            if (text.verb().equals("BEGIN") || text.verb().equals("SAVEPOINT")) {
                return false;
            }
            if (text.commits() || text.verb().equals("ROLLBACK") || text.verb().equals("RELEASE")) {
                return wrote;
            }
            wrote |= !text.onlyReads();
        }
        return false;
    }

    private static Stream<SqlText> statements(List<Operation> operations) {
        return sources(operations)
                .flatMap(source -> source.text() == null ? Stream.empty() : SqlText.split(source.text()).stream());
    }

    private static Stream<SqlSource> sources(List<Operation> operations) {
        return operations.stream().flatMap(operation -> {
            if (operation instanceof Execute statement) {
                return Stream.of(statement.sql());
            }
            if (operation instanceof Batch batch) {
                return batch.steps().stream().map(step -> step.statement().sql());
            }
            return operation instanceof Sequence sequence ? Stream.of(sequence.sql()) : Stream.empty();
        });
    }
}
