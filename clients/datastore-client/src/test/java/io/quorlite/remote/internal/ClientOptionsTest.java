package io.quorlite.remote.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that passwords are not exposed. No connection is made, since that happens only when a session opens. */
class ClientOptionsTest {
    private static DatabaseUrl url(String hostAndOptions) {
        String[] parts = hostAndOptions.split("/", 2);
        return DatabaseUrl.parse(
                "jdbc:quorlite://" + parts[0] + "/app?user=root&password=hunter2" + parts[1], Map.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"db.example/", "127.0.0.1,db.example:2379/", "127.0.0.1.example/", "[2001:db8::1]:2379/"})
    void rejectsPlaintextPasswordToRemoteHostByDefault(String url) {
        SessionException refusal =
                catchThrowableOfType(SessionException.class, () -> new RemoteProvider().find(url(url)));
        assertThat(refusal).hasMessageContaining("unencrypted; set cacert").hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost/", "127.0.0.1:2379,[::1]/", "db.example/&tls=false", "db.example/&tls=true"})
    void acceptsPasswordOnLoopbackOrWithExplicitTlsSetting(String url) throws SessionException {
        assertThat(new RemoteProvider().find(url(url))).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost/&secret=x", "localhost/&secret="})
    void doesNotEchoPasswordTailAsUnknownOption(String url) {
        SessionException refusal =
                catchThrowableOfType(SessionException.class, () -> new RemoteProvider().find(url(url)));
        assertThat(refusal).hasMessageContaining("%26").hasMessageNotContaining("secret");
    }

    @Test
    void acceptsAnUnderscoreInAHostName() throws Exception {
        assertThat(HostAndPort.parse("my_db:1")).isEqualTo(new HostAndPort("my_db", 1));
    }
}
