package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.tls.CertificateCheck;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

@JdkSensitive
class CertificateChecksTest {
    private final TestPki pki = new TestPki();
    private final MemoryRecords records = new MemoryRecords();
    private final DenyList denyList = new DenyList();
    private final InstantSource clock = InstantSource.system();
    private final MemberCertificates members = new MemberCertificates();
    private final CertificateCheck peers = peers(clock);

    private CertificateCheck peers(InstantSource at) {
        return new PeerIdentityCheck(() -> TestPki.CLUSTER, denyList, members, at);
    }

    /** Publishes a member's certificate record, as the member does once it uses the certificate. */
    private void publish(long memberId, Credentials shown) {
        ReloadingIdentity identity = pki.identity(shown);
        records.commit(new SystemTxn(
                        List.of(),
                        List.of(NodeCertificate.of(
                                        LeafIdentity.node(TestPki.CLUSTER, memberId, "n" + memberId), identity, shown)
                                .recordChange())))
                .join();
    }

    private Credentials nodeSince(long memberId, Duration ago) {
        LeafIdentity identity = LeafIdentity.node(TestPki.CLUSTER, memberId, "n" + memberId);
        return pki.issue(identity, Duration.ofDays(1), Instant.now().minus(ago));
    }

    @Test
    void acceptsMemberCertificate() {
        assertThat(peers.refusal(pki.node(7).certificate(), 7)).isNull();
    }

    @Test
    void rejectsPeerWithWrongMemberClusterOrRole() {
        Credentials otherCluster = pki.issue(LeafIdentity.node(5, 7, "n7"), Duration.ofDays(1), Instant.now());

        assertThat(peers.refusal(pki.node(7).certificate(), 8)).contains("0000000000000007", "0000000000000008");
        assertThat(peers.refusal(otherCluster.certificate(), 7)).contains("belongs to cluster 0000000000000005");
        assertThat(peers.refusal(pki.client().certificate(), 0)).contains("role client");
        assertThat(peers.refusal(pki.ca.certificate(), 7)).contains("is not a Quorlite node certificate");
    }

    @Test
    void rejectsCertificateAfterRevocation() {
        Credentials node = pki.node(7);
        denyList.follow(records);
        assertThat(peers.refusal(node.certificate(), 7)).isNull();

        records.commit(SystemTxn.put(DenyList.RECORDS + DenyList.serial(node.certificate()), Bytes.utf8("{}")))
                .join();

        assertThat(peers.refusal(node.certificate(), 7)).isEqualTo("its certificate was revoked");
        assertThat(peers.refusal(pki.node(7).certificate(), 7)).isNull();
    }

    @Test
    void rejectsRevokedMemberWithAnyCertificate() {
        records.commit(SystemTxn.put(DenyList.RECORDS + DenyList.MEMBER + LeafIdentity.hex(7), Bytes.utf8("{}")))
                .join();
        denyList.follow(records);

        assertThat(peers.refusal(pki.node(7).certificate(), 7)).isEqualTo("its certificate was revoked");
        assertThat(peers.refusal(pki.node(8).certificate(), 8)).isNull();
    }

    @Test
    void connectionOutlivesCertificateByOneHour() {
        Credentials node = pki.issue(
                LeafIdentity.node(TestPki.CLUSTER, 7, "n7"),
                Duration.ofMinutes(2),
                Instant.now().minus(Duration.ofMinutes(30)));
        Instant end = node.certificate().getNotAfter().toInstant();

        assertThat(peers.refusalOfStanding(node.certificate(), 7)).isNull();
        assertThat(peers.refusal(node.certificate(), 7)).contains("expired at");
        assertThat(peers(() -> end.plus(Duration.ofMinutes(61))).refusalOfStanding(node.certificate(), 7))
                .contains("expired at");
    }

    @Test
    void acceptsOnlyMembersLatestCertificateOutsideValidity() {
        members.follow(records);
        Credentials before = nodeSince(7, Duration.ofDays(700));
        Credentials newest = nodeSince(7, Duration.ofDays(400));
        Credentials notToldYet = nodeSince(7, Duration.ofDays(100));
        Credentials ofAClockAhead = nodeSince(7, Duration.ofDays(-100));
        assertThat(peers.refusal(newest.certificate(), 7))
                .contains("expired at", "no record of that member's certificate");

        publish(7, newest);

        assertThat(peers.refusal(newest.certificate(), 7)).isNull();
        assertThat(peers.refusal(notToldYet.certificate(), 7)).isNull();
        assertThat(peers.refusal(ofAClockAhead.certificate(), 7)).isNull();
        assertThat(peers.refusal(before.certificate(), 7)).contains("expired at", "has a newer certificate");
        assertThat(peers.refusal(nodeSince(8, Duration.ofDays(400)).certificate(), 8))
                .contains("no record of that member's certificate");
        assertThat(peers.refusal(newest.certificate(), 8)).contains("but it claims to be member");
        assertThat(peers.refusal(
                        pki.issue(
                                        LeafIdentity.client(TestPki.CLUSTER, "n7"),
                                        Duration.ofDays(1),
                                        Instant.now().minus(Duration.ofDays(400)))
                                .certificate(),
                        7))
                .contains("peer connections require a node certificate");
    }

    @Test
    void memberRevocationOutlivesItsCertificates() {
        members.follow(records);
        denyList.follow(records);
        Credentials newest = nodeSince(7, Duration.ofDays(400));
        publish(7, newest);
        publish(8, nodeSince(8, Duration.ZERO));
        publish(9, nodeSince(9, Duration.ZERO));
        LeafIdentity its = LeafIdentity.of(newest.certificate()).orElseThrow();
        IssuedCertificate issued = IssuedCertificate.of(newest.certificate(), its, pki.ca.pin(), 7);
        records.commit(new SystemTxn(List.of(), List.of(issued.recordChange()))).join();
        Revocations revocations = new Revocations(records, clock);

        records.commit(new SystemTxn(List.of(), revocations.ofMember(7, "stolen")))
                .join();
        records.commit(new SystemTxn(List.of(), revocations.expiredDeletions())).join();
        assertThat(new CaRecords(records).issued()).isEmpty();

        assertThat(peers.refusal(newest.certificate(), 7)).isEqualTo("its certificate was revoked");
        assertThat(peers.refusalOfStanding(newest.certificate(), 7)).isEqualTo("its certificate was revoked");
    }

    @Test
    void renewalKeepsConnectionWithOldCertificateForAnHour() {
        members.follow(records);
        Credentials old = nodeSince(7, Duration.ofDays(400));
        publish(7, old);
        assertThat(peers.refusalOfStanding(old.certificate(), 7)).isNull();

        publish(7, nodeSince(7, Duration.ZERO));

        assertThat(peers.refusal(old.certificate(), 7)).contains("has a newer certificate");
        assertThat(peers.refusalOfStanding(old.certificate(), 7)).isNull();
        assertThat(peers(() -> Instant.now().plus(Duration.ofMinutes(61))).refusalOfStanding(old.certificate(), 7))
                .contains("has a newer certificate");
    }

    /** Older versions published the record without the certificate's start time. */
    @Test
    void identifiesLatestCertificateFromOlderVersionsRecord() {
        members.follow(records);
        Credentials before = nodeSince(7, Duration.ofDays(700));
        Credentials newest = nodeSince(7, Duration.ofDays(400));
        String told = "{\"memberId\":\"0000000000000007\",\"name\":\"n7\",\"serial\":\""
                + DenyList.serial(newest.certificate()) + "\",\"notAfterSeconds\":"
                + newest.certificate().getNotAfter().toInstant().getEpochSecond()
                + ",\"issuer\":\"sha256:0\",\"believed\":[]}";

        records.commit(SystemTxn.put(NodeCertificate.RECORDS + LeafIdentity.hex(7), Bytes.utf8(told)))
                .join();

        assertThat(peers.refusal(newest.certificate(), 7)).isNull();
        assertThat(peers.refusal(before.certificate(), 7)).contains("has a newer certificate");
    }

    @Test
    void etcdPortAcceptsAllRolesAndAdminPortRejectsClients() {
        CertificateCheck etcd = ClientCheck.etcd(() -> TestPki.CLUSTER, denyList, clock);
        CertificateCheck admin = ClientCheck.admin(() -> TestPki.CLUSTER, denyList, clock);
        Credentials operator =
                pki.issue(LeafIdentity.admin(TestPki.CLUSTER, "root"), Duration.ofDays(1), Instant.now());

        assertThat(etcd.refusal(pki.client().certificate(), 0)).isNull();
        assertThat(etcd.refusal(pki.node(1).certificate(), 0)).isNull();
        assertThat(etcd.refusal(operator.certificate(), 0)).isNull();
        assertThat(etcd.refusal(pki.ca.certificate(), 0)).contains("does not belong to this cluster");
        assertThat(admin.refusal(operator.certificate(), 0)).isNull();
        assertThat(admin.refusal(pki.node(1).certificate(), 0)).isNull();
        assertThat(admin.refusal(pki.client().certificate(), 0)).contains("role client is not authorized");
    }
}
