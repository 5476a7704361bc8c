package io.quorlite.etcd.internal.usage;

import static io.quorlite.etcd.internal.usage.SlowStatements.NANOS_MIN;
import static io.quorlite.etcd.internal.usage.SlowStatements.STATEMENTS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.etcd.internal.usage.SlowStatements.Execution;
import io.quorlite.mvcc.Bytes;
import io.quorlite.server.internal.flow.ClientName;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SlowStatementsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final SlowStatements statements = new SlowStatements(nanos::get);

    private void execute(String shape, long duration) {
        if (statements.admits(duration)) {
            statements.add(Bytes.utf8("app"), shape, ClientName.of(null, null), duration);
        }
    }

    @Test
    void keepsTheSlowestExecutionOfEachShape() {
        execute("a", 3 * NANOS_MIN);
        execute("a", 5 * NANOS_MIN);
        execute("a", 2 * NANOS_MIN);
        execute("fast", NANOS_MIN - 1);

        assertThat(statements.list()).extracting(Execution::nanos).containsExactly(5 * NANOS_MIN);
    }

    @Test
    void fullListKeepsTheSlowestUntilTheyExpire() {
        for (int i = 1; i <= 3 * STATEMENTS_MAX; i++) {
            execute("s" + i, i * NANOS_MIN);
        }
        execute("late", NANOS_MIN);
        assertThat(statements.list())
                .hasSize(STATEMENTS_MAX)
                .allMatch(one -> one.nanos() > 2 * STATEMENTS_MAX * NANOS_MIN);

        nanos.set(SlowStatements.KEPT_NANOS);
        execute("late", NANOS_MIN);
        assertThat(statements.list()).extracting(Execution::statement).containsExactly("late");
    }
}
