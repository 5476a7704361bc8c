package io.quorlite.agent.sql.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exit codes by which scripts decide whether to retry the SQL, check its outcome first, or fix it. */
class SqlErrorsTest {
    @ParameterizedTest
    @CsvSource({"40001, 15", "08007, 8", "08001, 3", "57P02, 1", "28000, 6", "53100, 14", "XX001, 11", "42000, 2"})
    void mapsSqlStatesToDistinctExitCodes(String state, int code) {
        assertThat(SqlErrors.of(new SQLException("no", state)).kind().number()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({
        "08001, run/etcd.sock: etcdserver: no leader, 4",
        "08001, no leader is known, 4",
        "08001, no leader within the request timeout, 4",
        "08007, no leader is known, 8",
        "23000, the team has no leader, 2"
    })
    void distinguishesMissingLeaderFromUnreachableNode(String state, String message, int code) {
        assertThat(SqlErrors.of(new SQLException(message, state)).kind().number())
                .isEqualTo(code);
    }
}
