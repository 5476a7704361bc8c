package io.quorlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.auth.Caller;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.locks.ElectedLeader;
import io.quorlite.locks.FencedLock;
import io.quorlite.locks.Locks;
import io.quorlite.locks.RenewingLease;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.tls.TestCa;
import io.quorlite.tls.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An embedding program written against release 0.4, which uses the API that the release added. Never change this class
 * to make it compile or pass: users' programs do not change either.
 */
@RealTime
@SafetyVerdict
@Timeout(120)
@JdkSensitive
class Release04ProgramTest {
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Op.Put WRITE = Op.Put.of(Bytes.utf8("key"), Bytes.utf8("1"));

    @TempDir
    Path temp;

    @Test
    void fencesFormerLockHolder() throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(temp));
                FencedLock first = Locks.of(store).lock("job", TTL)) {
            CompletableFuture<DatastoreException> lost = new CompletableFuture<>();
            first.onLost(lost::complete);
            assertThat(first.write(WRITE).get().succeeded()).isTrue();
            assertThat(Locks.of(store).tryLock("job", TTL, Duration.ofMillis(50)))
                    .isEmpty();

            store.revokeLease(first.leaseId()).get();

            assertThat(lost.get().kind())
                    .isIn(DatastoreException.Kind.KEY_NOT_FOUND, DatastoreException.Kind.LEASE_NOT_FOUND);
            assertThat(first.isHeld()).isFalse();
            assertThatThrownBy(() -> first.write(WRITE).get()).hasCauseInstanceOf(DatastoreException.class);
            try (FencedLock second = Locks.of(store).lock("job", TTL)) {
                assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
            }
        }
    }

    @Test
    void electsLeaderHoldsLeaseAndRaisesRevision() throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(temp))) {
            Locks locks = Locks.of(store);
            try (ElectedLeader leader = locks.campaign("primary", TTL, Bytes.utf8("one"));
                    RenewingLease lease = locks.lease(TTL)) {
                leader.proclaim(Bytes.utf8("two")).get();
                assertThat(locks.leader("primary").get().map(KeyValue::value)).contains(Bytes.utf8("two"));
                assertThat(store.leases().get()).containsExactlyInAnyOrder(leader.leaseId(), lease.id());
            }
            assertThat(store.leases().get()).isEmpty();

            assertThat(store.client(Caller.HOST).raiseRevision(1_000).get()).isEqualTo(1_000);
            assertThat(store.put(WRITE).get().revision()).isEqualTo(1_001);
        }
    }

    @Test
    @Full
    void choosesLeaderOfClusterWithMutualTls() throws Exception {
        new TestCa("application").writePem(temp, "member");
        DatastoreConfig.PeerSecurity security = new DatastoreConfig.PeerSecurity(
                TlsIdentity.fromPem(temp.resolve("ca.crt"), temp.resolve("member.crt"), temp.resolve("member.key")));
        try (LoopbackCluster cluster = new LoopbackCluster(temp, config -> config.peerSecurity(security))) {
            cluster.startAll();
            Polling.await(
                    "the cluster version",
                    () -> cluster.members().stream()
                            .allMatch(member -> member.version().isAtLeast(0, 4)));
            Datastore former = cluster.member(cluster.leader());
            int preferred = cluster.follower();
            long formerId = former.status().replication().memberId();
            long preferredId = cluster.member(preferred).status().replication().memberId();

            former.membership().setFailureDomain(preferredId, "east").get();
            former.membership().setLeaderDomain("east").get();
            Polling.await("a leader in the preferred domain", () -> cluster.leader() == preferred);
            Datastore leader = cluster.member(preferred);
            leader.membership().setArbiter(formerId, true).get();

            assertThat(leader.membership().leaderDomain()).isEqualTo("east");
            assertThat(leader.membership().arbiters()).containsExactly(formerId);
            Polling.await("no impairment", () -> leader.impairments().isEmpty());
        }
    }
}
