package io.quorlite.internal.sql.routing;

import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatabasesTest;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.TestSqlClient;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that statements that could stop or exhaust a member only fail themselves, while three members serve key-value
 * writes and another database.
 */
@Timeout(600)
@RealTime
@Full
@EnabledOnOs(OS.LINUX)
class HostileSqlTest {
    private static final String OK = "00000";
    private static final String NUMBERS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) ";
    private static final String SORT =
            NUMBERS.formatted(20_000) + "SELECT zeroblob(100000) || i AS v FROM n ORDER BY -i";
    private static final String WIDE = "length(max(" + "zeroblob(30000000) || random(), ".repeat(40) + "''))";

    /** Aggregates that each keep all their values in native memory. */
    private static final String PERCENTILES = IntStream.range(0, 200)
            .mapToObj(i -> "percentile(i, " + i / 2.0 + ")")
            .collect(Collectors.joining(", "));

    private record Case(String sql, String state) {}

    private static final List<Case> CASES = List.of(
            new Case("CREATE VIRTUAL TABLE ft USING fts4(x)", OK),
            new Case("DROP TABLE ft_segments", "0A500"),
            new Case("INSERT INTO ft VALUES ('a b')", OK),
            new Case("INSERT INTO t VALUES (0); RELEASE '_quorlite'", "0A500"),
            new Case("INSERT INTO t SELECT length(x" + "||x".repeat(989) + ") FROM ft", OK),
            new Case(NUMBERS.formatted(40_000) + "INSERT INTO t SELECT upper_quartile(i) FROM n", OK),
            new Case("INSERT INTO t SELECT replicate('x', 4294967297)", "54000"),
            new Case("SELECT " + WIDE, "54000"),
            new Case("INSERT INTO t SELECT " + WIDE, "54000"),
            new Case(SORT, "53100"),
            new Case("INSERT INTO t VALUES (0); " + SORT, "53100"),
            new Case(
                    NUMBERS.formatted(30_000) + "SELECT length(json_group_array(hex(zeroblob(50000)))) FROM n",
                    "54000"),
            new Case(NUMBERS.formatted(1_000_000) + "SELECT " + PERCENTILES + " FROM n", "53200"));

    @TempDir
    Path temp;

    @Test
    void hostileStatementsFailWithoutAffectingMembersKeysOrOtherDatabases() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(
                        temp, config -> config.sqlQuotaBytes(20 << 20).electionTimeout(Duration.ofSeconds(1)))
                .startAll()) {
            Callable<MemberStore> leader = () -> cluster.member(cluster.leader());
            get(leader.call().databases().create("app"));
            get(leader.call().databases().create("hostile"));
            TestSqlClient.repeat(leader, "app", "CREATE TABLE IF NOT EXISTS numbers(n PRIMARY KEY)");
            TestSqlClient.repeat(leader, "hostile", "CREATE TABLE IF NOT EXISTS t(a)");
            AtomicBoolean done = new AtomicBoolean();
            FutureTask<Long> keys = new FutureTask<>(() -> {
                long puts = 0;
                while (!done.get()) {
                    LoopbackCluster.put(leader.call(), "key", "value" + puts++);
                    Thread.sleep(10);
                }
                return puts;
            });
            new Thread(keys, "key-value-load").start();
            int written = 0;
            try {
                for (Case each : CASES) {
                    assertThat(stateOf(cluster.member(cluster.follower()), each.sql()))
                            .as("%.80s", each.sql())
                            .isEqualTo(each.state());
                    TestSqlClient.repeat(leader, "app", "INSERT OR IGNORE INTO numbers VALUES (" + written++ + ")");
                }
            } finally {
                done.set(true);
            }

            assertThat(keys.get()).isPositive();
            assertReplicasAgree(cluster, written);
        }
    }

    @SafetyVerdict
    private static void assertReplicasAgree(LoopbackCluster cluster, long written) throws Exception {
        cluster.awaitEqual();
        for (MemberStore member : cluster.members()) {
            assertThat(TestSqlClient.awaitValues(member, "app", "SELECT count(*) FROM numbers"))
                    .containsExactly(written);
            assertThat(TestSqlClient.awaitValues(member, "hostile", "SELECT a FROM t"))
                    .containsExactly(2_970L, 30_000.5);
            assertThat(member.databases().status()).noneMatch(status -> status.needsCopy() || status.lacksRoom());
        }
    }

    /** Retries if a leader change rolled the statement back. */
    private static String stateOf(MemberStore member, String sql) throws Exception {
        AtomicReference<String> state = new AtomicReference<>(OK);
        Polling.await("a result", () -> {
            try {
                DatabasesTest.run(member, "hostile", sql);
                return true;
            } catch (SessionException e) {
                boolean decided = !e.is(Condition.CONFLICT) && !e.is(Condition.UNREACHABLE);
                state.set(decided ? e.sqlState() : OK);
                return decided;
            }
        });
        return String.valueOf(state.get());
    }
}
