package io.quorlite.server.internal.hrana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.ChangeListener;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.testing.RealTime;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RealTime
class DroppedDatabaseListenerTest extends HranaFixture {
    @ParameterizedTest(name = "remote: {0}")
    @ValueSource(booleans = {false, true})
    void jdbcListenerDoesNotRecreateDroppedDatabase(boolean remote) throws Exception {
        QuorliteDataSource source = remote
                ? QuorliteDataSource.forUrl("jdbc:quorlite://127.0.0.1:" + server.port() + "/gone?create=true")
                : store.databases().dataSource("gone");
        try (ChangeListener listener = source.listen()) {
            assertThat(listener.next(Duration.ZERO)).isNotNull();
            store.databases().drop("gone").join();

            assertThatThrownBy(() -> listener.next(Duration.ofMinutes(1))).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> listener.next(Duration.ZERO)).hasMessageContaining("no database");
            assertThat(store.databases().names()).doesNotContain("gone");

            store.databases().create("gone").join();
            assertThat(listener.next(Duration.ZERO)).matches(ChangeNotification::all);
        }
    }
}
