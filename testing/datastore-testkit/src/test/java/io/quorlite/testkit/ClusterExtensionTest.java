package io.quorlite.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig.PeerSecurity;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.tls.TlsIdentity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** All tests share one cluster, so each also verifies that the extension restored it after the previous test. */
@RealTime
@SafetyVerdict
class ClusterExtensionTest {
    @RegisterExtension
    static final ClusterExtension cluster =
            ClusterExtension.of(3, settings -> settings.requestTimeout(Duration.ofSeconds(3)));

    private static List<TestMember> members;

    @BeforeAll
    static void remember() {
        members = cluster.members();
    }

    @Test
    @Full
    void killedLeaderIsReplacedAndRejoins() {
        TestMember killed = cluster.leader();
        put(killed.store(), "killed", "before");

        killed.kill();

        assertThat(killed.isRunning()).isFalse();
        TestMember next = cluster.leader();
        assertThat(next).isNotSameAs(killed);
        put(next.store(), "killed", "after");
        assertThat(get(killed.start(), "killed")).isEqualTo("after");
        cluster.awaitEqual();
    }

    @Test
    @Full
    void partitionedLeaderServesNoStaleRead() {
        TestMember alone = cluster.leader();
        put(alone.store(), "cut", "before");

        cluster.cutOff(alone);

        TestMember next = cluster.leader();
        assertThat(next).isNotSameAs(alone);
        put(next.store(), "cut", "after");
        assertThatThrownBy(() -> get(alone.store(), "cut"))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(DatastoreException.class);

        cluster.heal();
        cluster.awaitServing();
        assertThat(get(alone.store(), "cut")).isEqualTo("after");
    }

    @Test
    @Full
    void majorityPartitionStaysAvailable() {
        cluster.cutOff(cluster.member(1), cluster.member(2));

        assertThat(cluster.leader().number()).isIn(1, 2);
        put(cluster.member(1).store(), "side", "larger");
        assertThat(get(cluster.member(2).store(), "side")).isEqualTo("larger");
        assertThatThrownBy(() -> get(cluster.member(3).store(), "side")).isInstanceOf(CompletionException.class);
    }

    @Test
    void storeOfStoppedMemberThrows() {
        cluster.follower().stop();

        TestMember stopped = cluster.members().stream()
                .filter(member -> !member.isRunning())
                .findFirst()
                .orElseThrow();
        assertThatThrownBy(stopped::store).hasMessage("member " + stopped.name() + " is not running");
        assertThat(cluster.follower()).isNotSameAs(stopped);
    }

    /** JUnit calls the extension's class-level callbacks for nested classes too. */
    @Nested
    class Inside {
        @Test
        void nestedClassSharesCluster() {
            put(cluster.member(1).store(), "inside", "yes");
            assertThat(get(cluster.member(2).store(), "inside")).isEqualTo("yes");
            assertThat(cluster.members()).isSameAs(members);
        }
    }

    @Test
    @SuppressWarnings("NullAway") // the configuration is rejected before the nulls are used
    void rejectsPeerTls() {
        PeerSecurity tls = new PeerSecurity(new TlsIdentity(null, null), (certificate, id) -> null);

        assertThatThrownBy(() -> TestCluster.start(1, settings -> settings.peerSecurity(tls)))
                .hasMessageContaining("do not set peerSecurity");
    }

    private static void put(Datastore store, String key, String value) {
        store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value))).join();
    }

    private static String get(Datastore store, String key) {
        return store.range(Op.Range.of(KeyRange.single(Bytes.utf8(key))), ReadLevel.LINEARIZABLE)
                .join()
                .kvs()
                .get(0)
                .value()
                .toString();
    }
}
