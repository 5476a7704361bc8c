package io.quorlite.etcd.internal.auth;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.internal.jwt.JwtKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtTokensTest {
    private static final JwtKey KEY = JwtKey.of("HS256", new byte[] {1}, null);

    @TempDir
    static Path temp;

    private static @Nullable MemberStore store;

    private Instant now = Instant.ofEpochSecond(1_000_000);
    private final JwtTokens tokens =
            new JwtTokens(KEY, Duration.ofMinutes(5), requireNonNull(store).logins(), () -> now);

    @BeforeAll
    static void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("store")));
    }

    @AfterAll
    static void close() {
        requireNonNull(store).close();
    }

    private Optional<Caller> find(String token) throws Exception {
        return tokens.find(token).get(30, TimeUnit.SECONDS);
    }

    private Optional<Caller> claiming(String claims) throws Exception {
        return find(KEY.sign((JsonObject) JsonParser.parseString(claims)));
    }

    @Test
    void tokenExpiresAfterTtlEvenIfCached() throws Exception {
        String token = tokens.issue("alice", 7).get(30, TimeUnit.SECONDS);

        assertThat(find(token)).contains(new Caller.User("alice", 7));
        now = now.plusSeconds(299);
        assertThat(find(token)).contains(new Caller.User("alice", 7));
        now = now.plusSeconds(1);
        assertThat(find(token)).isEmpty();
        assertThat(find("no token")).isEmpty();
    }

    @Test
    void acceptsExternallyIssuedTokens() throws Exception {
        assertThat(claiming("{'username':'a','revision':1}")).contains(new Caller.User("a", 1));
        assertThat(claiming("{'username':'a','revision':1,'nbf':1000000,'exp':1000000.5,'iss':'b'}"))
                .contains(new Caller.User("a", 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'username':'a'}",
                "{'revision':1}",
                "{'username':1,'revision':1}",
                "{'username':'a','revision':'1'}",
                "{'username':'a','revision':1,'exp':1000000}",
                "{'username':'a','revision':1,'nbf':1000001}",
                "{'username':'a','revision':1,'exp':'1'}",
                "{'username':'a','revision':1,'exp':null}",
                "{'username':'a','revision':1,'exp':1e999}",
                "{'username':'a','revision':1,'nbf':'1000001'}"
            })
    void rejectsTokensWithInvalidClaims(String claims) throws Exception {
        assertThat(claiming(claims)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            simple,                                     | got 'simple,'
            JWS | simple, or jwt,sign-method=RS256,priv-key=FILE
            jwt                                         | sign-method is missing
            jwt,sign-method=HS256                       | HS256 needs a private key
            jwt,sign-method=HS256,sign-method=HS256     | the option 'sign-method=HS256' is unknown, repeated
            jwt,priv-key                                | the option 'priv-key' is unknown, repeated or has no value
            jwt,key=a                                   | the option 'key=a' is unknown
            jwt,sign-method=HS256,priv-key=none         | the key file none cannot be read
            jwt,sign-method=HS256,priv-key=KEY,ttl=5    | ttl must be 1s or more, such as 300s, 5m or 1h30m; got 5
            jwt,sign-method=HS256,priv-key=KEY,ttl=-5m  | ttl must be 1s or more
            """)
    void invalidSettingsProduceSpecificErrors(String text, String message) throws Exception {
        Path key = Files.write(temp.resolve("key"), new byte[] {1});
        assertThatThrownBy(() -> TokenSettings.parse(text.replace("KEY", key.toString())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
        TokenSettings.parse("jwt,sign-method=HS256,ttl=1h30m,priv-key=" + key);
    }
}
