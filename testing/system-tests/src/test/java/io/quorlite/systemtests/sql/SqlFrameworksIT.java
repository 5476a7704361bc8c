package io.quorlite.systemtests.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the examples of the guides that {@code docs/guides/sql-clients.md} lists with the real frameworks, on three
 * nodes. Each test has a new database {@code shop}.
 */
@RealTime
@SafetyVerdict
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlFrameworksIT {
    private static final int SQL_PORT = 2383;

    private final List<ShopProcess> processes = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private AgentCluster cluster;

    /** The node to which the application connects. */
    private AgentNode node;

    private Path directory;

    @BeforeAll
    void startCluster() throws Exception {
        cluster = AgentCluster.create();
        directory = cluster.folder();
        node = cluster.node(1);
        node.init("--listen-sql", node.address() + ":" + SQL_PORT);
        for (AgentNode other : cluster.nodes(2, 3)) {
            other.joinBy(node, "--listen-sql", other.address() + ":" + SQL_PORT);
        }
        node.awaitStatus(AgentNode.OK);
    }

    @AfterEach
    void stopApplications() throws Exception {
        processes.forEach(ShopProcess::close);
        processes.clear();
        for (AgentNode each : cluster.nodes()) {
            if (each.process().isEmpty()) {
                each.ok("start");
            }
        }
    }

    @AfterAll
    void stopCluster() throws Exception {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void rebuildsParentTableAndSurvivesRestartsOfItsNode(Framework framework) throws Exception {
        deploy(framework);
        start(framework.create).awaitSuccess();
        ShopProcess shop = start(framework.serve);
        for (String name : List.of("ann", "bob", "cy")) {
            shop.ok("add " + name);
        }

        // A rebuild adds a new row to the schema, whereas ALTER TABLE changes the existing row.
        String schemaRow = "SELECT rowid FROM sqlite_schema WHERE name = 'account'";
        String original = query(schemaRow);
        query(
                "CREATE TRIGGER keep_code BEFORE UPDATE OF code ON account BEGIN SELECT RAISE(ABORT, 'the code is final'); END");
        assertConstraintsAndTrigger();
        start(framework.migrate).awaitSuccess();
        assertThat(query(schemaRow)).as("the schema row of the rebuilt table").isNotEqualTo(original);
        assertConstraintsAndTrigger();
        assertAccounts("ann", "bob", "cy");
        shop.ok("delete ann");
        assertAccounts("bob", "cy");

        // The application is idle during this restart, so it still holds its old connection.
        node.kill();
        restartNode(framework);
        shop.ok("add dee");
        shop.ok("delete bob");
        assertAccounts("cy", "dee");

        // A request during this restart may fail, but must not leave a dead connection in the pool.
        node.ok("stop");
        shop.send("delete nobody");
        shop.awaitResponse();
        restartNode(framework);
        shop.ok("add eve");
        shop.ok("delete cy");
        assertAccounts("dee", "eve");
    }

    @Test
    void failedAlembicMigrationLeavesForeignKeysOn() throws Exception {
        deploy(Framework.SQLALCHEMY);
        start(Framework.SQLALCHEMY.create).awaitSuccess();
        Files.delete(directory.resolve("alembic.ini"));
        start("sh -c '! " + Framework.SQLALCHEMY.migrate + "'").awaitSuccess();
        assertThat(query("PRAGMA quorlite_foreign_keys")).isEqualTo("1");
    }

    /** {@code SqlClientsTest} checks the same for Django. */
    @ParameterizedTest
    @EnumSource(names = {"SPRING_FLYWAY", "SQLALCHEMY", "PRISMA", "KNEX"})
    void commitsAfterANestedRollbackAndReadsALargeResult(Framework framework) throws Exception {
        deploy(framework);
        start(framework.create).awaitSuccess();
        ShopProcess shop = start(framework.serve);
        shop.ok("nested ann");
        assertAccounts("ann");
        shop.ok("count rows");
    }

    @ParameterizedTest
    @EnumSource(names = {"DJANGO", "SQLALCHEMY"})
    void passesTheFrameworksOwnTestsOrFailsAsDocumented(Framework framework) throws Exception {
        deploy(framework);
        ShopProcess suite = start("python suite.py");
        suite.awaitSuccess(Duration.ofMinutes(20));
        System.out.println(suite.output());
    }

    /** Four threads each run ten transactions that pause for 150 ms after they have read a generated key. */
    @Test
    void concurrentJpaTransactionsWithGeneratedKeysAllCommit() throws Exception {
        deploy(Framework.SPRING_FLYWAY);
        start(Framework.SPRING_FLYWAY.serve).ok("add-concurrently ann");
        assertAccounts(Stream.generate(() -> "ann").limit(40).toArray(String[]::new));
    }

    @Test
    void threeFlywayInstancesStartTogether() throws Exception {
        deploy(Framework.SPRING_FLYWAY);
        List<ShopProcess> instances = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            instances.add(start(Framework.SPRING_FLYWAY.migrate + " --shop.barrier=true"));
        }
        for (ShopProcess instance : instances) {
            instance.ok("reach barrier");
        }
        for (ShopProcess instance : instances) {
            instance.send("pass barrier");
        }
        for (ShopProcess instance : instances) {
            assertThat(instance.awaitResponse()).isTrue();
            instance.ok("add ann");
        }
        assertThat(query("SELECT version FROM flyway_schema_history WHERE success ORDER BY installed_rank"))
                .isEqualTo("1\n2");
        assertAccounts("ann", "ann", "ann");
    }

    /** Creates an empty database, and a copy of the application with its credentials and the cluster's addresses. */
    private void deploy(Framework framework) throws Exception {
        assumeTrue(framework.isInstalled(), "no " + framework.language + " frameworks; run .ci/install-sql-frameworks");
        cluster.node(1).awaitStatus(AgentNode.OK);
        // The JDBC driver looks for the leader. The other clients use a follower, which has to forward their writes.
        AgentNode leader = cluster.leader();
        node = framework.usesJdbc() ? leader : cluster.node(leader.equals(cluster.node(1)) ? 2 : 1);
        node.run("sql", "drop", "shop", "--yes");
        assertThat(node.ok("sql", "--create", "shop", "-o", "quiet", "-c", "SELECT name FROM sqlite_schema")
                        .out())
                .isEmpty();

        Path installed = Framework.INSTALLED;
        directory = Files.createTempDirectory(cluster.folder(), "application").resolve(framework.directory);
        copy(installed.resolve(framework.directory), directory);
        if (framework.usesJdbc()) {
            Path certificates = directory.resolveSibling("certificates");
            node.ok("certs", "issue", "shop", "--dir", certificates.toString());
            for (String file : List.of("ca.crt", "client.crt", "client.key")) {
                Files.copy(certificates.resolve(file), directory.resolve(file));
            }
            Path properties = directory.resolve("target/classes/application.properties");
            String text = Files.readString(properties);
            for (int i = 1; i <= 3; i++) {
                text = text.replace("10.0.0." + i + ":", cluster.node(i).address() + ":");
            }
            assertThat(text).doesNotContain("10.0.0.");
            Files.writeString(properties, text);
        } else if (framework.language.equals("javascript")) {
            for (String shared : List.of("node_modules", "package.json", "shop_requests.js")) {
                Files.createSymbolicLink(directory.resolveSibling(shared), installed.resolve(shared));
            }
        }
        environment.putAll(Map.of(
                "PATH",
                String.join(
                        ":",
                        installed + "/venv/bin",
                        installed + "/node_modules/.bin",
                        installed + "/tools/bin",
                        System.getProperty("java.home") + "/bin",
                        String.valueOf(Launcher.path().getParent()),
                        System.getenv("PATH")),
                "FRAMEWORKS",
                installed.toString(),
                "NODE_AGENT_DATA_DIR",
                node.directory().toString(),
                "SQL_URL",
                "https://" + node.address() + ":" + SQL_PORT + "/sql/shop/",
                "SQL_TOKEN",
                node.ok("sql", "token", "create", "shop", "-o", "quiet").out().strip(),
                "NODE_EXTRA_CA_CERTS",
                node.pki("ca.crt").toString(),
                "SSL_CERT_FILE",
                node.pki("ca.crt").toString(),
                "NO_PROXY",
                "*"));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private ShopProcess start(String command) throws IOException {
        ShopProcess process = ShopProcess.start(command, directory, environment);
        processes.add(process);
        return process;
    }

    private void restartNode(Framework framework) throws Exception {
        node.ok("start");
        node.awaitStatus(AgentNode.OK);
        if (framework.usesJdbc()) {
            node = cluster.leader(); // to which the pool's new connections go
        }
    }

    /**
     * Asserts that exactly these accounts exist, each with two purchases, and that no purchase has lost its account.
     */
    private void assertAccounts(String... names) throws Exception {
        assertThat(query(
                                "SELECT name || ' ' || (SELECT count(*) FROM purchase WHERE account_id = account.id) FROM account")
                        .lines())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(names).map(name -> name + " 2").toList());
        assertThat(query("SELECT count(*) FROM purchase")).isEqualTo(String.valueOf(2 * names.length));
    }

    private void assertConstraintsAndTrigger() throws Exception {
        String insert = "INSERT INTO account(name, email, code) VALUES ";
        List<String> errors = new ArrayList<>();
        for (String sql : List.of(
                insert + "('a', 'a', 'same'), ('b', 'b', 'same')",
                insert + "('a', 'a', 'x')",
                "UPDATE account SET code = NULL")) {
            errors.add(node.run("sql", "shop", "-c", sql).all());
        }
        assertThat(String.join("\n", errors))
                .contains("UNIQUE constraint failed", "CHECK constraint failed", "the code is final");
    }

    private String query(String sql) throws Exception {
        return node.ok("sql", "shop", "-o", "quiet", "-c", sql).out().strip();
    }
}
