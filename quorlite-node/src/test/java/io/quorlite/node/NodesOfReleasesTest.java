package io.quorlite.node;

import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.common.internal.Pem;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Directories;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A killed embedded node of release 0.5 or later starts with its data and its CA. {@code README.md} next to
 * {@code embedded-0.5.zip} describes the fixtures.
 */
@Full
@RealTime
@SafetyVerdict
@Timeout(120)
class NodesOfReleasesTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"0.5", "0.6"})
    void startsAdmitsANodeAndFinalizesUpgrade(String release) throws Exception {
        Directories.unzip(getClass(), "embedded-" + release + ".zip", folder.resolve("n1"));
        String ca = Files.readString(folder.resolve("n1/pki/ca.crt"));

        try (QuorliteNode first = node("n1").start()) {
            assertData(first);
            assertThat(first.store().version().current()).isEqualTo(Release.FLOOR);
            Polling.await(
                    "the renewal of the fixture's certificate, if it has expired",
                    () -> Pem.certificates(Files.readString(folder.resolve("n1/pki/node.crt")))
                            .get(0)
                            .getNotAfter()
                            .toInstant()
                            .isAfter(Instant.now()));

            try (QuorliteNode second =
                    node("n2").join(first.createJoinToken(WAIT, 1)).start()) {
                assertData(second);
                assertThat(folder.resolve("n2/pki/ca.crt")).content().contains(ca);

                get(first.store().finalizeUpgrade());
                assertData(second);
                assertThat(second.store().version().current()).isEqualTo(Release.THIS);
            }
        }
    }

    private QuorliteNode.Builder node(String name) throws IOException {
        return QuorliteNode.builder(folder.resolve(name))
                .name(name)
                .set("listen.peer", "127.0.0.1:" + FreePorts.drawOne())
                .set("listen.admin", "127.0.0.1:" + FreePorts.drawOne())
                .sqlFunction(
                        "twice",
                        1,
                        true,
                        values -> String.valueOf(values.get(0)).repeat(2));
    }

    private static void assertData(QuorliteNode node) throws Exception {
        node.awaitReady(WAIT);
        assertThat(get(node.store().range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                        .kvs())
                .containsExactly(new KeyValue(Bytes.utf8("a"), Bytes.utf8("1"), 2, 2, 1, 0));
        try (Connection app = node.store().databases().dataSource("app").getConnection();
                ResultSet row = app.createStatement()
                        .executeQuery("SELECT sold FROM item INDEXED BY doubled WHERE twice(name) = 'GrüßeGrüße'")) {
            assertThat(row.next()).isTrue();
            assertThat(row.getTimestamp(1).toInstant()).isEqualTo(Instant.parse("2026-12-24T18:00:00Z"));
        }
    }
}
