package io.quorlite.node.internal.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationTest {
    @TempDir
    Path folder;

    private Path file;

    @BeforeEach
    void name() {
        file = folder.resolve("config.yaml");
    }

    private void write(String name, String... lines) throws IOException {
        Path path = folder.resolve(name);
        Files.createDirectories(path.getParent());
        Files.write(path, List.of(lines));
    }

    private Configuration load(Map<SettingKey, String> options, Map<String, String> environment) {
        return Configuration.load(options, environment, file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"~", "NULL", "null", "1.10", "true"})
    void readsBackTheValueThatWasSet(String value) throws IOException {
        ConfigFiles.set(file, Map.of(SettingKey.BACKUP_S3_PROFILE, value));

        assertThat(load(Map.of(), Map.of()).text(SettingKey.BACKUP_S3_PROFILE)).isEqualTo(value);
    }

    @Test
    void keepsFileWithProxyPasswordPrivate() throws IOException {
        ConfigFiles.set(file, Map.of(SettingKey.BACKUP_S3_PROXY, "http://ann:secret@proxy:3128"));
        ConfigFiles.set(file, Map.of(SettingKey.NAME, "n1"));

        assertThat(Files.getPosixFilePermissions(ConfigFiles.dropInOfSet(file)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void rejectsFileThatExpandsBeyondTheLimits() throws IOException {
        StringBuilder doubling = new StringBuilder("tls: {san: [&a0 [x]");
        for (int i = 1; i <= 16; i++) {
            doubling.append(", &a" + i + " [*a" + (i - 1) + ", *a" + (i - 1) + "]");
        }
        Map<String, String> problems = Map.of(
                doubling + "]}",
                "with its aliases expanded, the file exceeds the limit of 10000 values",
                "tls: {san: [&a " + "x".repeat(1_000) + ", *a".repeat(2_000) + "]}",
                "or 1 MiB of text",
                "tls: {san: &a [[*a]]}",
                "the alias *a must not refer to a value that contains it",
                "tls: {san: " + "[".repeat(50_000),
                "nested more than 20 levels deep");
        for (Map.Entry<String, String> problem : problems.entrySet()) {
            write("config.yaml", problem.getKey());

            assertThatThrownBy(() -> load(Map.of(), Map.of()))
                    .hasMessageContainingAll("config.yaml, line 1: ", problem.getValue());
        }
    }

    @Test
    void resolvesAliases() throws IOException {
        write("config.yaml", "cluster: {voters: &five 5}", "raft: {snapshotEntries: *five}");

        assertThat(load(Map.of(), Map.of()).text(SettingKey.SNAPSHOT_ENTRIES)).isEqualTo("5");
    }

    @Test
    void hasDefaultsWithoutAFile() {
        Configuration configuration = load(Map.of(), Map.of());

        assertThat(configuration.get(SettingKey.VOTERS)).isEqualTo(new Setting("3", "default"));
        assertThat(configuration.duration(SettingKey.ELECTION_TIMEOUT)).isEqualTo(Duration.ofMillis(500));
        assertThat(configuration.isSecured()).isFalse();
    }

    @Test
    void prefersOptionsToEnvironmentToDropInsToFileToDefaults() throws IOException {
        write(
                "config.yaml",
                "name: file",
                "storage: {quotaBytes: 1GiB}",
                "cluster: {voters: 5}",
                "raft: {snapshotEntries: 11}");
        write("config.d/10-a.yaml", "name: first", "storage: {quotaBytes: 2GiB}", "cluster: {voters: 7}");
        write("config.d/20-b.yaml", "name: second", "storage: {quotaBytes: 3GiB}");
        write("config.d/30.txt", "this is none");

        Configuration configuration =
                load(Map.of(SettingKey.NAME, "option"), Map.of("NODE_AGENT_NAME", "env", "NODE_AGENT_QUOTA", "4GiB"));

        assertThat(configuration.get(SettingKey.NAME)).isEqualTo(new Setting("option", "--name"));
        assertThat(configuration.get(SettingKey.QUOTA)).isEqualTo(new Setting("4GiB", "NODE_AGENT_QUOTA"));
        assertThat(configuration.get(SettingKey.VOTERS))
                .isEqualTo(new Setting("7", folder.resolve("config.d/10-a.yaml").toString()));
        assertThat(configuration.get(SettingKey.SNAPSHOT_ENTRIES)).isEqualTo(new Setting("11", file.toString()));
        assertThat(configuration.get(SettingKey.STANDBYS).origin()).isEqualTo("default");
        assertThat(load(Map.of(), Map.of()).text(SettingKey.NAME)).isEqualTo("second");
    }

    @Test
    void suggestsClosestKeyForTypo() throws IOException {
        write("config.yaml", "cluster: {failureDomian: rack-a}");

        assertThatThrownBy(() -> load(Map.of(), Map.of()))
                .isInstanceOf(AgentException.class)
                .hasMessage(file + ": unknown key 'cluster.failureDomian'; did you mean 'cluster.failureDomain'?")
                .satisfies(e -> assertThat(((AgentException) e).kind()).isEqualTo(ErrorKind.USAGE));
    }

    @Test
    void rejectsUnknownSectionsVersionsAndMalformedYaml() throws IOException {
        write("config.yaml", "backups: {keep: 5}");
        assertThatThrownBy(() -> load(Map.of(), Map.of())).hasMessageContaining("unknown key 'backups'");

        write("config.yaml", "apiVersion: node-agent/v2");
        assertThatThrownBy(() -> load(Map.of(), Map.of())).hasMessageContaining("must be 'node-agent/v1'");

        write("config.yaml", "- just", "- a list");
        assertThatThrownBy(() -> load(Map.of(), Map.of()))
                .hasMessageContaining("must be a YAML mapping of keys to values");

        write("config.yaml", "name: [open");
        assertThatThrownBy(() -> load(Map.of(), Map.of())).hasMessageContaining("is not valid YAML");

        write("config.yaml", "name: n1", "backup.s3.proxy: http://user:secret@proxy: 3128");
        assertThatThrownBy(() -> load(Map.of(), Map.of()))
                .hasMessageContaining("in line 2")
                .hasMessageNotContaining("secret");
    }

    /** etcd's configuration files use its option names as keys. */
    @Test
    void suggestsEquivalentOfEtcdSetting() throws IOException {
        write("config.yaml", "quota-backend-bytes: 8589934592");

        assertThatThrownBy(() -> load(Map.of(), Map.of()))
                .hasMessage(file + ": unknown key 'quota-backend-bytes'; that is an etcd setting; in Quorlite,"
                        + " use --quota SIZE");
    }

    @Test
    void reportsOriginOfInvalidValue() throws IOException {
        write("config.yaml", "raft: {snapshotEntries: many}");

        assertThatThrownBy(() -> load(Map.of(), Map.of()).number(SettingKey.SNAPSHOT_ENTRIES, 10))
                .hasMessage(file + ": raft.snapshotEntries: 'many' is not an integer");
        assertThatThrownBy(() -> load(Map.of(), Map.of("NODE_AGENT_SNAPSHOT_ENTRIES", "3"))
                        .number(SettingKey.SNAPSHOT_ENTRIES, 10))
                .hasMessage("NODE_AGENT_SNAPSHOT_ENTRIES: must be at least 10, not 3");
    }

    @Test
    void writtenConfigurationRoundTrips() throws IOException {
        Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        settings.put(SettingKey.API_VERSION, Configuration.API_VERSION);
        settings.put(SettingKey.NAME, "no"); // YAML 1.1 would make it false
        settings.put(SettingKey.LISTEN_CLIENT, "127.0.0.11:2379,[::1]:2379");
        settings.put(SettingKey.ADVERTISE_HOST, "fd00::11");
        settings.put(SettingKey.TLS_MODE, "auto");
        Files.writeString(file, ConfigFiles.write(settings));

        Configuration configuration = load(Map.of(), Map.of());

        settings.forEach((key, text) ->
                assertThat(configuration.text(key)).as(key.path()).isEqualTo(text));
        assertThat(configuration.texts(SettingKey.LISTEN_CLIENT)).containsExactly("127.0.0.11:2379", "[::1]:2379");
    }

    @Test
    void templateIsValidFileOfDefaults() throws IOException {
        Files.writeString(file, ConfigFiles.template());

        Configuration configuration = load(Map.of(), Map.of());

        for (SettingKey key : SettingKey.values()) {
            assertThat(configuration.text(key)).as(key.path()).isEqualTo(key.defaultValue());
        }
    }

    @Test
    void formatsDurationsAndSizes() {
        assertThat(DurationText.format(Duration.ofHours(1))).isEqualTo("1 h");
        assertThat(DurationText.format(Duration.ofMinutes(14).plusSeconds(3))).isEqualTo("14 min");
        assertThat(DurationText.format(Duration.ofDays(365))).isEqualTo("365 d");
        assertThat(DurationText.format(Duration.ofSeconds(4))).isEqualTo("4 s");
        assertThat(DurationText.format(Duration.ofMillis(20))).isEqualTo("20 ms");
        assertThat(Sizes.format(1_234_567_890)).isEqualTo("1.2 GB");
        assertThat(Sizes.format(412_000_000)).isEqualTo("412 MB");
        assertThat(Sizes.format(28_672)).isEqualTo("29 kB");
    }

    @ParameterizedTest
    @CsvSource({
        "8GiB, 8589934592",
        "8G, 8589934592",
        "8 Gi, 8589934592",
        "8gib, 8589934592",
        "1.5GiB, 1610612736",
        "512M, 536870912",
        "1048576, 1048576",
        "64 bytes, 64"
    })
    void readsSizes(String text, long bytes) {
        assertThat(Sizes.parse("--quota", text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({
        "500ms, 500",
        "5sec, 5000",
        "5 seconds, 5000",
        "30S, 30000",
        "1m30s, 90000",
        "1h 30min, 5400000",
        "1.5h, 5400000",
        "2 days, 172800000",
        "7, 7"
    })
    void readsDurations(String text, long millis) {
        assertThat(DurationText.parse("--timeout", text, "ms")).isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @ValueSource(strings = {"5M", "1m5", "5s1m", "30s30s", "-5s", "soon", "", "1,5h", "5 moons"})
    void rejectsInvalidOrAmbiguousDurations(String text) {
        assertThatThrownBy(() -> DurationText.parse("--timeout", text, "s"))
                .hasMessageStartingWith("--timeout: '" + text + "' is not a duration");
    }

    @Test
    void rejectsAmbiguousSizeUnit() {
        assertThatThrownBy(() -> Sizes.parse("--quota", "8GB"))
                .hasMessage("--quota: '8GB' is ambiguous (powers of 1000 or of 1024); use 8GiB for powers of 1024,"
                        + " or a number of bytes");
    }

    /** Covers the encodings that common editors save files in. */
    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-8, '\uFEFF'", "UTF-16LE, '\uFEFF'", "UTF-16BE, '\uFEFF'"})
    void readsUtf8OrTheEncodingOfAByteOrderMark(String encoding, String mark) throws IOException {
        String text = mark + "Name: n1\r\ncluster:\r\n  failure-domain: Köln\r\n";
        Files.write(file, text.getBytes(Charset.forName(encoding)));

        Configuration configuration = load(Map.of(), Map.of());

        assertThat(configuration.text(SettingKey.NAME)).isEqualTo("n1");
        assertThat(configuration.text(SettingKey.FAILURE_DOMAIN)).isEqualTo("Köln");
    }

    @Test
    void reportsLineOfLegacyCodePageCharacter() throws IOException {
        Files.write(file, "name: n1\ncluster: {failureDomain: Köln}\n".getBytes(StandardCharsets.ISO_8859_1));

        assertThatThrownBy(() -> load(Map.of(), Map.of())).hasMessage("Line 2 of " + file + " is not valid UTF-8.");
    }

    @Test
    void socketPathFitsEvenForLongDataDirectory() {
        DataFolder deep = new DataFolder(folder.resolve("d".repeat(100)));
        DataFolder other = new DataFolder(folder.resolve("e".repeat(100)));

        assertThat(new DataFolder(Path.of("/var/lib/node-agent")).adminSocket())
                .isEqualTo(Path.of("/var/lib/node-agent/run/admin.sock"));
        assertThat(deep.adminSocket().toString().length()).isLessThanOrEqualTo(107);
        assertThat(deep.adminSocket()).isNotEqualTo(other.adminSocket());
        assertThat(deep.adminSocket().getParent()).isEqualTo(deep.fallbackSocketDirectoryIfNeeded());
    }

    @Test
    void tlsModeIgnoresCaseAndRejectsUnknownValues(@TempDir Path directory) {
        Path none = directory.resolve("config.yaml");

        assertThat(Configuration.load(Map.of(SettingKey.TLS_MODE, "Auto"), Map.of(), none)
                        .isSecured())
                .isTrue();
        assertThatThrownBy(() -> Configuration.load(Map.of(SettingKey.TLS_MODE, "on"), Map.of(), none)
                        .isSecured())
                .hasMessageContaining("auto or none, not 'on'");
    }

    @Test
    void commandsUseRunDirectoryUnlessDefaultDirectoryHasNode(@TempDir Path ofRun) throws Exception {
        DataFolder standard = new DataFolder(ofRun.resolve("standard"));
        DataFolder local = new DataFolder(ofRun);
        assertThat(DataFolder.ofExistingNode(standard, ofRun)).isEqualTo(standard);

        Files.createDirectories(local.run());
        Files.writeString(local.pid(), "1");
        assertThat(DataFolder.ofExistingNode(standard, ofRun)).isEqualTo(local);

        Files.createDirectories(standard.root());
        Files.writeString(standard.config(), "");
        assertThat(DataFolder.ofExistingNode(standard, ofRun)).isEqualTo(standard);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log:\n  # level: debug", "log: ~", "log: {}", "backup:\n  continuous:\n    # target: x"})
    void emptySectionChangesNothing(String section) throws IOException {
        write("config.yaml", "log:", "  level: warn");
        write("config.d/more.yaml", section, "name: n7");
        Configuration loaded = load(Map.of(), Map.of());
        assertThat(loaded.logLevel()).isEqualTo("warn");
        assertThat(loaded.text(SettingKey.NAME)).isEqualTo("n7");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            log: debug          | 'log' is a section
            log: [level: debug] | 'log' is a section
            name: {a: b}        | 'name' takes a value
            lgo:                | unknown key 'lgo'
            """)
    void namesTheCauseOfMisplacedValue(String text, String problem) throws IOException {
        write("config.yaml", text);
        assertThatThrownBy(() -> load(Map.of(), Map.of())).hasMessageContaining(problem);
    }

    @ParameterizedTest
    @CsvSource({"1.10, 1.10", "12e3, 12e3", "-0, -0", "~, ''", "\"~\", ~"})
    void keepsValueAsWrittenUnlessItIsNull(String written, String expected) throws IOException {
        write("config.yaml", "name: " + written);
        assertThat(load(Map.of(), Map.of()).text(SettingKey.NAME)).isEqualTo(expected);
    }
}
