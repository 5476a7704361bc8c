package io.quorlite.node.internal.data.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.continuous.ContinuousSettings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.SettingText;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of locations and settings, and the choice of a proxy. Uses no network. */
class S3SettingsTest {
    private static final Path DATA = Path.of("/nonexistent/data");

    private static S3Settings settings(Map<SettingKey, String> config, Map<String, String> variables) {
        return S3Settings.of(Configuration.load(config, Map.of(), DATA.resolve("config.yaml")), DATA, variables);
    }

    @ParameterizedTest
    @CsvSource({
        "s3://b, s3://b",
        "S3://b/, s3://b",
        "' s3://b/x/y@z// ', s3://b/x/y@z",
        "old, /nonexistent/data/old",
        "/mnt/b, /mnt/b"
    })
    void resolvesLocations(String setting, String resolved) {
        assertThat(BackupTargets.resolve(setting, DATA)).isEqualTo(resolved);
    }

    @ParameterizedTest
    @CsvSource({
        "s3://, bucket name",
        "s3:/b/x, two slashes",
        "s3://host:9000/b, --s3-endpoint",
        "s3://id:hunter2/x@b/p, cannot contain credentials",
        "s3://b/../x, '..'",
        "s3://b//x, '//'",
        "gs://id:hunter2@b, gs:// is not supported"
    })
    void rejectsInvalidLocationsWithoutQuotingThem(String setting, String problem) {
        assertThatThrownBy(() -> BackupTargets.resolve(setting, DATA))
                .isInstanceOf(IllegalArgumentException.class)
                .message()
                .contains(problem)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({
        "BACKUP_S3_ENDPOINT, https://id:hunter2@host",
        "BACKUP_S3_ENDPOINT, ftp://host",
        "BACKUP_S3_ENDPOINT, http://host:99999",
        "BACKUP_S3_PROXY, http://ann:hunter2 x@host",
        "BACKUP_S3_PROXY, ann:hunter2/x@host",
        "BACKUP_S3_REGION, EU (Frankfurt)",
        "BACKUP_S3_PATH_STYLE, maybe",
        "BACKUP_DIRECTORY, s3://id:hunter2/x@b",
        "BACKUP_COMPRESS, zstd",
        "BACKUP_INCLUDE_CA, true"
    })
    void anInvalidSettingIsNamedAndItsPasswordIsNeverShown(SettingKey key, String value) {
        Configuration config = Configuration.load(Map.of(key, value), Map.of(), DATA.resolve("config.yaml"));

        assertThatThrownBy(() -> BackupSettings.of(config, DATA))
                .isInstanceOf(AgentException.class)
                .message()
                .startsWith(key.path())
                .doesNotContain("hunter2");
        assertThat(SettingText.shown(key, value)).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"auto, true", "none, false"})
    void backupsIncludeTheCaOnlyIfTheClusterHasOne(String tlsMode, boolean included) {
        Configuration config = Configuration.load(
                Map.of(
                        SettingKey.TLS_MODE, tlsMode,
                        SettingKey.BACKUP_INCLUDE_CA, "true",
                        SettingKey.BACKUP_PASSPHRASE_FILE, "passphrase",
                        SettingKey.BACKUP_CONTINUOUS_TARGET, "/mnt/b"),
                Map.of(),
                DATA.resolve("config.yaml"));

        ContinuousSettings continuous = Objects.requireNonNull(ContinuousSettings.of(config, DATA));

        assertThat(continuous.includeCa()).isEqualTo(included);
        assertThat(BackupSettings.of(config, DATA).includeCa()).isEqualTo(included);
    }

    @Test
    void settingsAreValuesThatPrintNoSecret() {
        Map<SettingKey, String> config = Map.of(SettingKey.BACKUP_S3_PROXY, "ann:hunter2@proxy:3128");
        Map<String, String> variables = Map.of("AWS_SECRET_ACCESS_KEY", "hunter2", "HTTPS_PROXY", "not a URL");

        assertThat(settings(config, variables))
                .isEqualTo(settings(config, variables))
                .isNotEqualTo(settings(Map.of(), variables));
        assertThat(settings(config, variables).toString()).doesNotContain("hunter2");
        assertThat(SettingText.shown(SettingKey.BACKUP_S3_PROXY, "http://ann:hunter2@proxy"))
                .isEqualTo("http://[redacted]@proxy");
        assertThat(SettingText.shown(SettingKey.BACKUP_DIRECTORY, "s3://b/x@y")).isEqualTo("s3://b/x@y");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://s3.example.com      | ''                        | secure
            http://s3.example.com       | ''                        | plain
            https://s3.example.com      | other.com, .example.com   |
            https://s3.example.com      | ample.com                 | secure
            https://s3.example.com:9000 | s3.example.com:9000       |
            https://s3.example.com      | s3.example.com:9000       | secure
            https://10.1.2.3            | 10.0.0.0/8                |
            https://11.1.2.3            | 10.0.0.0/8                | secure
            https://s3.example.com      | *                         |
            http://127.0.0.1:9000       | ''                        |
            """)
    void selectsTheProxyOfTheVariables(URI endpoint, String exceptions, @Nullable String proxy) throws IOException {
        S3Settings settings = settings(
                Map.of(), Map.of("HTTPS_PROXY", "secure:1", "http_proxy", "http://plain", "no_proxy", exceptions));

        assertThat(S3Proxies.select(settings, endpoint).map(URI::getHost)).isEqualTo(Optional.ofNullable(proxy));
    }

    @Test
    void hostWithAnUnderscoreGetsAnAliasForTheSdk() {
        HostAlias alias = new HostAlias(S3Settings.parseEndpoint("http://my_s3:9000/a_b"));

        assertThat(alias.url()).hasToString("http://my-s3:9000/a_b");
        assertThat(alias.realName("my-bucket.my-s3")).isEqualTo("my-bucket.my_s3");
        assertThatThrownBy(() -> S3Settings.parseEndpoint("my_s3"))
                .hasMessageContaining("cannot use https with an underscore");
    }
}
