package io.quorlite.systemtests.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.agent.cli.InProcessCommand;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.QuorliteNode;
import io.quorlite.testing.Directories;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Takes every {@link SampleDatabase} of an embedded node through every way back in, with the CLI. */
@Full
@RealTime
@SafetyVerdict
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlWaysBackIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int ONE_ROW_BYTES_MAX = 4 * 8192;

    /** Gives a database a value to corrupt, and more bytes than a one-row write may log. */
    private static final String BALLAST =
            "CREATE TABLE ballast AS SELECT 'EUR 1000' AS amount, NULL AS filler UNION ALL SELECT '', randomblob(100000)";

    private static final List<String> COMMON_QUERIES = List.of(
            "SELECT * FROM ballast",
            "SELECT type, name, sql FROM sqlite_schema ORDER BY name",
            "PRAGMA integrity_check");

    enum Way {
        EXPORT_AND_IMPORT,
        DUMP,
        PARTIAL_RESTORE,
        ONLINE_RESTORE,
        OFFLINE_RESTORE,
        RESTORE_TO_TIME,
        FORCE_SINGLE,
        SALVAGE
    }

    private final Map<String, List<String>> expected = new HashMap<>();
    private Path saved;
    private Path directory;
    private Instant beforeMistake;
    private List<Integer> ports;

    List<SampleDatabase> samples() {
        return SampleDatabase.WITHOUT_EXTENSIONS;
    }

    QuorliteNode.Builder configure(QuorliteNode.Builder node) throws IOException {
        return SampleDatabase.withApplicationCode(node);
    }

    @BeforeAll
    void createAndSaveDatabases(@TempDir Path temp) throws Exception {
        saved = temp;
        directory = temp.resolve("original");
        ports = FreePorts.draw(2);
        try (QuorliteNode node = start(builder().init())) {
            for (SampleDatabase sample : samples()) {
                execute(node, sample, sample.script() + ";" + BALLAST);
                expected.put(sample.name(), results(node, sample));
                cli("sql", "export", sample.name(), saved(sample.name() + ".db"));
                Files.writeString(saved.resolve(sample.name() + ".sql"), cli("sql", sample.name(), "-c", ".dump"));
            }
            cli("backup", "create", "-f", saved("backup"));
        }
        Directories.copy(directory, saved.resolve("stopped"));
        writeContinuousBackup();
    }

    /** Writes a backup whose log has a change of each database before {@link #beforeMistake}, and another after it. */
    private void writeContinuousBackup() throws Exception {
        try (QuorliteNode node = start(builder())) {
            executeOnAll(node, "CREATE TABLE interim(a)");
            cli(
                    "config",
                    "set",
                    "backup.continuous.interval=1s",
                    "backup.continuous.target=" + Files.createDirectory(saved.resolve("continuous")));
            awaitUpload(node);
            executeOnAll(node, "DROP TABLE interim");
            awaitUpload(node);
            beforeMistake = Instant.now();
            awaitUpload(node);
            executeOnAll(node, "DELETE FROM ballast");
            awaitUpload(node);
        }
    }

    private void awaitUpload(QuorliteNode node) throws Exception {
        long revision = node.store()
                .put(Op.Put.of(Bytes.utf8("uploaded"), Bytes.EMPTY))
                .get()
                .revision();
        Waiting.until("the upload", LIMIT, () -> {
            JsonObject backup = JsonParser.parseString(
                            run("status", "-o", "json").out())
                    .getAsJsonObject()
                    .getAsJsonObject("continuousBackup");
            return backup != null
                    && backup.has("revision")
                    && backup.get("revision").getAsLong() >= revision;
        });
    }

    @ParameterizedTest
    @EnumSource
    void everyDatabaseComesBackWholeAndWithItsChecksum(Way way, @TempDir Path temp) throws Exception {
        directory = temp.resolve("node");
        bringBack(way);
        Directories.copy(directory, temp.resolve("unwritten"));

        try (QuorliteNode node = start(builder())) {
            for (SampleDatabase sample : samples()) {
                assertThat(results(node, sample)).as(sample.name()).isEqualTo(expected.get(sample.name()));
                long before = loggedBytes();
                execute(node, sample, sample.write());
                assertThat(loggedBytes() - before)
                        .as("the log bytes of one row in %s", sample.name())
                        .isBetween(1L, (long) ONE_ROW_BYTES_MAX);
            }
        }

        FileTrees.delete(directory);
        Files.move(temp.resolve("unwritten"), directory);
        flipBitInEachDatabase();
        try (QuorliteNode node = start(builder())) {
            for (SampleDatabase sample : samples()) {
                assertThatThrownBy(() -> results(node, sample), "a flipped bit in %s", sample.name())
                        .hasMessageContaining("corrupt");
            }
        }
    }

    /** Leaves the recovered databases in the directory of a stopped node. */
    private void bringBack(Way way) throws Exception {
        if (way != Way.OFFLINE_RESTORE) {
            Directories.copy(saved.resolve("stopped"), directory);
        }
        switch (way) {
            case OFFLINE_RESTORE ->
                cli("restore", saved("backup"), "--no-start", "--name", "n1", "--advertise", "127.0.0.1");
            case FORCE_SINGLE -> cli("recover", "force-single", "--i-accept-data-loss");
            case SALVAGE -> {
                flipBitInEachDatabase();
                cli("recover", "salvage", "--i-accept-data-loss");
            }
            case ONLINE_RESTORE -> restoreOnline("restore", saved("backup"), "--yes");
            case RESTORE_TO_TIME ->
                restoreOnline("restore", saved("continuous"), "--yes", "--to-time", beforeMistake.toString());
            case PARTIAL_RESTORE ->
                restoreOnline(Stream.concat(
                                Stream.of("restore", saved("backup"), "--yes", "--undo-dir", saved.toString()),
                                samples().stream().map(sample -> "--database=" + sample.name()))
                        .toArray(String[]::new));
            case EXPORT_AND_IMPORT -> recreateEach(name -> cli("sql", "import", saved(name + ".db"), name));
            case DUMP -> recreateEach(name -> cli("sql", "--create", name, "-c", ".read " + saved(name + ".sql")));
        }
    }

    private void restoreOnline(String... command) throws Exception {
        try (QuorliteNode node = start(builder())) {
            executeOnAll(node, "DROP TABLE ballast");
            cli(command);
        }
    }

    private void recreateEach(Consumer<String> create) throws Exception {
        try (QuorliteNode node = start(builder())) {
            for (SampleDatabase sample : samples()) {
                node.store().databases().drop(sample.name()).get();
                create.accept(sample.name());
            }
        }
    }

    private void flipBitInEachDatabase() throws IOException {
        for (Path file : Directories.files(directory.resolve("db/sql"))) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            Files.writeString(file, content.replaceFirst("EUR 1000", "EUR 9000"), StandardCharsets.ISO_8859_1);
        }
    }

    /** Counts the bytes of the Raft files that are not zero, because segments are preallocated. */
    private long loggedBytes() throws IOException {
        long count = 0;
        for (Path file : Directories.files(directory.resolve("raft"))) {
            for (byte each : Files.readAllBytes(file)) {
                count += each == 0 ? 0 : 1;
            }
        }
        return count;
    }

    private static List<String> results(QuorliteNode node, SampleDatabase sample) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = connect(node, sample);
                Statement statement = connection.createStatement()) {
            for (String query : Stream.concat(COMMON_QUERIES.stream(), sample.queries().stream())
                    .toList()) {
                int before = values.size();
                ResultSet rows = statement.executeQuery(query);
                while (rows.next()) {
                    for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                        Object value = rows.getObject(column);
                        values.add(
                                value instanceof byte[] blob
                                        ? blob.length + " bytes #" + Arrays.hashCode(blob)
                                        : value instanceof String ? "'" + value + "'" : String.valueOf(value));
                    }
                }
                assertThat(values).as(query).hasSizeGreaterThan(before);
            }
        }
        return values;
    }

    private void executeOnAll(QuorliteNode node, String sql) throws SQLException {
        for (SampleDatabase sample : samples()) {
            execute(node, sample, sql);
        }
    }

    private static void execute(QuorliteNode node, SampleDatabase sample, String sql) throws SQLException {
        try (Connection connection = connect(node, sample);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static Connection connect(QuorliteNode node, SampleDatabase sample) throws SQLException {
        return node.store().databases().dataSource(sample.name()).getConnection();
    }

    private QuorliteNode.Builder builder() throws IOException {
        return configure(QuorliteNode.builder(directory)
                .name("n1")
                .advertise("127.0.0.1")
                .set("listen.peer", "127.0.0.1:" + ports.get(0))
                .set("listen.admin", "127.0.0.1:" + ports.get(1)));
    }

    private static QuorliteNode start(QuorliteNode.Builder builder) throws Exception {
        QuorliteNode node = builder.start();
        try {
            node.awaitReady(LIMIT);
            return node;
        } catch (Exception e) {
            node.close();
            throw e;
        }
    }

    private String saved(String name) {
        return saved.resolve(name).toString();
    }

    private String cli(String... arguments) {
        return run(arguments).expect(0, String.join(" ", arguments)).out();
    }

    private CommandResult run(String... arguments) {
        return InProcessCommand.run(
                Map.of(),
                Stream.concat(Stream.of(arguments), Stream.of("--data-dir", directory.toString()))
                        .toArray(String[]::new));
    }
}
