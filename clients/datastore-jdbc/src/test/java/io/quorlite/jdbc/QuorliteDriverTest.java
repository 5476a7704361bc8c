package io.quorlite.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.testing.JdkSensitive;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@JdkSensitive
class QuorliteDriverTest {
    @Test
    void parsesUrls() {
        DatabaseUrl embedded = DatabaseUrl.parse("jdbc:quorlite:embedded:n1/app?readLevel=stale", Map.of("a", "b"));
        assertThat(embedded)
                .isEqualTo(new DatabaseUrl(true, List.of("n1"), "app", Map.of("a", "b", "readLevel", "stale")));
        DatabaseUrl remote = DatabaseUrl.parse("jdbc:quorlite://h1:2379,[::1]:2379/my%20app?password=p%26q", Map.of());
        assertThat(remote.nodes()).containsExactly("h1:2379", "[::1]:2379");
        assertThat(remote.database()).isEqualTo("my app");
        assertThat(remote.options()).containsEntry("password", "p&q");
        assertThat(remote.toString()).doesNotContain("p&q").doesNotContain("password");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:quorlite:", "jdbc:quorlite:n1/app", "jdbc:quorlite:embedded:n1", "jdbc:quorlite:embedded:/app",
                "jdbc:quorlite://h1/", "jdbc:quorlite://h1/a/b", "jdbc:quorlite://h1/a?b",
                        "jdbc:quorlite://h1/a?readLevel=dirty",
                "jdbc:quorlite:embedded:n1/%zz"
            })
    void rejectsMalformedUrl(String url) {
        SQLException failure = catchThrowableOfType(SQLException.class, () -> DriverManager.getConnection(url));
        assertThat(failure.getSQLState()).isEqualTo("HY024");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:quorlite://h1/a?user=root&password=x&hunter2",
                "jdbc:quorlite://h1/a?user=root&password=x%hunter2",
                "jdbc:quorlite://root:hunter2@h1/a",
                "jdbc:quorlite://root:hunter2@h1",
                "jdbc:quorlite://root:hunter2?x@h1/a",
                "jdbc:quorlite:root:hunter2@h1/a"
            })
    void errorNeverEchoesPassword(String url) {
        SQLException failure = catchThrowableOfType(SQLException.class, () -> DriverManager.getConnection(url));
        assertThat(Throwables.getStackTrace(failure))
                .containsAnyOf("escape & in a value as %26", "invalid JDBC URL; use ")
                .doesNotContain("hunter2");
    }

    @Test
    void opensDatabaseThroughProvider(@TempDir Path temp) throws SQLException {
        String url = "jdbc:quorlite:embedded:test/app?transactionMode=immediate&folder="
                + URLEncoder.encode(temp.toString(), StandardCharsets.UTF_8);
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t(a)");
            assertThat(connection.getClientInfo("transactionMode")).isEqualTo("immediate");
            assertThat(connection.getMetaData().getURL())
                    .startsWith("jdbc:quorlite:")
                    .doesNotContain("folder");
        }
        assertThat(temp.resolve("app.db")).isNotEmptyFile();
    }

    @Test
    void reportsMissingProvider() {
        assertThatThrownBy(() -> DriverManager.getConnection("jdbc:quorlite:embedded:n1/app?secret=s"))
                .hasMessage("no provider on the class path supports jdbc:quorlite:embedded:n1/app; add"
                        + " datastore-client for a network URL, or datastore-core for an embedded URL");
        assertThatThrownBy(() -> DriverManager.getConnection("jdbc:other:x"))
                .hasMessageContaining("No suitable driver");
    }
}
