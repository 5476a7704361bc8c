package io.quorlite.agent.sql.kvsql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyTablesTest {
    private static final KeyTables.Progress SILENT = new KeyTables.Progress() {
        @Override
        public void copied(long keys, long bytes) {}

        @Override
        public void done() {}
    };

    /** A source that reads pages without ever finding a key. */
    private static final class Endless implements KeyVersions {
        private Runnable onPage = () -> {};

        @Override
        public Extent extent() {
            return new Extent(7, 0);
        }

        @Override
        public void keys(long revision, Visitor visitor) {
            onPage.run();
            visitor.checkCancelled();
            throw new AssertionError("nobody waits for it any more");
        }

        @Override
        public void changes(long after, long upTo, Visitor visitor) {
            keys(upTo, visitor);
        }

        @Override
        public void close() {}
    }

    @Test
    void copyThatFindsNoKeysCanBeCancelled() throws Exception {
        Endless source = new Endless();
        try (KeyTables opened = KeyTables.open(source, 0, SILENT)) {
            source.onPage = opened::cancel;
            for (String table : List.of("kv", "history")) {
                assertThatThrownBy(() -> opened.prepare(List.of("select", table)))
                        .isInstanceOfSatisfying(
                                AgentException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INTERRUPTED));
            }
        }
    }

    /** SQLite would accept the view without TEMP, but could not resolve {@code kv} when the view is used. */
    @Test
    void rejectsNonTemporaryViewOnKeysWithHint() throws Exception {
        try (KeyTables opened = KeyTables.open(new Endless(), 0, SILENT)) {
            assertThatThrownBy(() -> opened.prepare(List.of("create", "view", "v", "as", "select", "from", "kv")))
                    .isInstanceOfSatisfying(
                            AgentException.class, e -> assertThat(e.hint()).contains("CREATE TEMP VIEW"));
            opened.prepare(List.of("create", "view", "v", "as", "select", "from", "mine"));
        }
    }

    /** This applies even to a statement that copies no keys, because it may sort or fill its own table. */
    @Test
    void abortsStatementIfDiskIsAlmostFull() throws Exception {
        AgentException full = new AgentException(ErrorKind.NO_SPACE, "no room");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
                Statement statement = connection.createStatement()) {
            SpaceGuard guard = SpaceGuard.on(connection, () -> {
                throw full;
            });
            String many =
                    "CREATE TABLE t AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 100000)"
                            + " SELECT i FROM n";

            assertThatThrownBy(() -> statement.execute(many)).isInstanceOf(SQLException.class);
            assertThat(guard.takeAbortReason()).isSameAs(full);
            assertThat(guard.takeAbortReason()).isNull();
        }
    }
}
