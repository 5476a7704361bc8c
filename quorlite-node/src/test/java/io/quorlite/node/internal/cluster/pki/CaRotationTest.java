package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.cluster.join.StubMembers;
import io.quorlite.node.internal.cluster.pki.CaRotation.Phase;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.tls.CertificateCheck;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Full
class CaRotationTest {
    @TempDir
    Path folder;

    private final TestClock now = new TestClock();
    private final MemoryRecords records = new MemoryRecords();
    private final CaRecords authorities = new CaRecords(records);
    private final RenewalSettings settings = RenewalSettings.of(List.of("127.0.0.1"));
    private final List<Node> nodes = new ArrayList<>();
    private final FixedMembers members = new FixedMembers();
    private CaRotation rotation;
    private KeyEncryptionKey kek;
    private SpkiPin old;

    /** A member whose renewal checks the test triggers manually. */
    private static final class Node {
        final PkiDirectory directory;
        final ReloadingIdentity identity;
        final Renewal renewal;

        Node(PkiDirectory directory, ReloadingIdentity identity, Renewal renewal) {
            this.directory = directory;
            this.identity = identity;
            this.renewal = renewal;
        }

        SpkiPin issuer() {
            List<X509Certificate> chain = identity.credentials().orElseThrow().chain();
            return SpkiPin.of(chain.get(chain.size() - 1));
        }

        List<SpkiPin> trustedCas() {
            return identity.trustedCas().stream().map(SpkiPin::of).toList();
        }
    }

    @BeforeEach
    void threeMembers() throws Exception {
        PkiDirectory first = new PkiDirectory(folder.resolve("1"));
        NodeSecurity.open(first, now).initialise(records, null, LeafIdentity.node(TestPki.CLUSTER, 1, "n1"), settings);
        rotation = new CaRotation(records, members, new KeyEncryptionKeys(first, records), () -> true, now);
        kek = first.keyEncryptionKey().orElseThrow();
        old = authorities.signingPin().orElseThrow();
        for (long id = 1; id <= 3; id++) {
            nodes.add(node(id));
        }
        checkAll();
    }

    private Node node(long id) throws Exception {
        PkiDirectory directory = new PkiDirectory(folder.resolve(Long.toString(id)));
        if (id > 1) {
            directory.store(kek);
            certify(directory, id);
        }
        return started(directory);
    }

    private void certify(PkiDirectory directory, long id) throws Exception {
        KeyPair keys = LeafCertificates.newKeys();
        LeafIdentity self = LeafIdentity.node(TestPki.CLUSTER, id, "n" + id);
        var issue = authorities.issue(kek, keys.getPublic(), self, id, settings, now.instant());
        directory.store(CertificateRole.NODE, new Credentials(keys.getPrivate(), issue.chain()));
    }

    private Node started(PkiDirectory directory) throws Exception {
        ReloadingIdentity identity = new ReloadingIdentity(now);
        identity.setCredentials(directory.credentials(CertificateRole.NODE).orElseThrow());
        return new Node(directory, identity, new Renewal(directory, identity, records, new DenyList(), settings, now));
    }

    @AfterEach
    void close() {
        nodes.forEach(node -> node.renewal.close());
        rotation.close();
    }

    private void checkAll() throws Exception {
        for (Node node : nodes) {
            node.renewal.check();
        }
    }

    @Test
    void rotatesCaWhileAllMembersTrustEachOther() throws Exception {
        rotation.start(null, TestPki.CLUSTER, Duration.ZERO);
        SpkiPin next = SpkiPin.parse(rotation.progress().orElseThrow().to());
        assertThat(rotation.progress().orElseThrow().waitingFor()).containsExactly("n1", "n2", "n3");

        nodes.get(0).renewal.check();
        nodes.get(1).renewal.check();
        rotation.advance();
        assertThat(rotation.progress().orElseThrow().phase()).isEqualTo(Phase.BELIEVE);
        assertThat(rotation.progress().orElseThrow().waitingFor()).containsExactly("n3");
        assertThat(authorities.signingPin()).contains(old);

        checkAll();
        rotation.advance();
        assertThat(rotation.progress().orElseThrow().phase()).isEqualTo(Phase.REISSUE);
        assertThat(authorities.signingPin()).contains(next);
        assertThat(nodes).allSatisfy(node -> assertThat(node.trustedCas()).containsExactlyInAnyOrder(old, next));

        checkAll();
        assertThat(nodes).allSatisfy(node -> assertThat(node.issuer()).isEqualTo(next));
        rotation.advance();
        checkAll();

        assertThat(rotation.progress()).isEmpty();
        assertThat(nodes).allSatisfy(node -> {
            assertThat(node.trustedCas()).containsExactly(next);
            assertThat(node.directory.trustedCas()).hasSize(1);
        });
        assertThat(nodes.get(0)
                        .directory
                        .credentials(CertificateRole.CLIENT)
                        .orElseThrow()
                        .chain()
                        .get(1))
                .isEqualTo(authorities.trusted().get(0));
        assertThat(authorities.valid(now.instant()))
                .as("those of the old one have ended with it")
                .hasSize(9)
                .allSatisfy(one -> assertThat(one.issuer()).isEqualTo(next.toString()));
    }

    @Test
    void onlyARotationWithoutGracePeriodClosesOpenConnections() throws Exception {
        DroppedCas dropped = new DroppedCas(nodes.get(0).identity);
        dropped.follow(records);
        CertificateCheck check = dropped.before((certificate, memberId) -> null);
        List<X509Certificate> connections = new ArrayList<>(List.of(client(nodes.get(1))));
        Supplier<List<Boolean>> open = () -> connections.stream()
                .map(one -> check.refusalOfStanding(one, 0) == null)
                .toList();

        connections.add(rotate(Duration.ofHours(1), 0));
        assertThat(open.get()).containsExactly(true, true);
        connections.add(rotate(Duration.ZERO, 0));
        assertThat(open.get()).containsExactly(false, false, true);
        rotate(Duration.ZERO, 1);
        connections.add(rotate(Duration.ofHours(1), 2));
        assertThat(open.get()).containsExactly(false, false, true, true);
        connections.add(rotate(Duration.ZERO, 2));
        assertThat(open.get()).containsExactly(false, false, false, false, true);
    }

    /** Completes a rotation, and returns a client certificate of the remaining CA. */
    private X509Certificate rotate(Duration keepOld, int undos) throws Exception {
        rotation.start(null, TestPki.CLUSTER, keepOld);
        checkAll();
        for (int i = 0; i < undos; i++) {
            rotation.undo();
        }
        for (int step = 0; step < 3; step++) {
            rotation.advance();
            checkAll();
            now.advance(keepOld);
        }
        assertThat(rotation.progress()).isEmpty();
        return client(nodes.get(1));
    }

    @Test
    void externalCertificatesFollowTheRotation() throws Exception {
        ExternalIssuer issuer = new ExternalIssuer(nodes.get(1).directory, records, now);
        rotation.start(null, TestPki.CLUSTER, Duration.ofHours(1));
        assertThat(issueExternal(issuer, "early").fromLeavingCa()).isTrue();

        checkAll();
        rotation.advance();
        ExternalIssuer.Result late = issueExternal(issuer, "late");
        assertThat(late.fromLeavingCa()).isFalse();
        assertThat(late.trustedCas()).hasSize(2);
        assertThat(externalStates()).containsExactlyInAnyOrder("early rotating", "late valid");

        rotation.undo();
        assertThat(externalStates()).containsExactlyInAnyOrder("early valid", "late rotating");
        checkAll();
        rotation.advance();
        assertThat(externalStates()).containsExactlyInAnyOrder("early valid", "late untrusted");
    }

    private static ExternalIssuer.Result issueExternal(ExternalIssuer issuer, String name) throws Exception {
        return issuer.issue(
                LeafCertificates.newKeys().getPublic(), LeafIdentity.client(TestPki.CLUSTER, name), null, "here", null);
    }

    private List<String> externalStates() {
        return new ExternalCertificates(records)
                .all(now.instant()).stream()
                        .map(one -> one.certificate().name() + " " + one.state().label())
                        .toList();
    }

    /** The member's next periodic check may be minutes away, and the rotation waits for it. */
    @Test
    void memberRetriesSoonAfterFailingToPublishCertificate() throws Exception {
        Node third = nodes.get(2);
        String told = NodeCertificate.RECORDS + LeafIdentity.hex(3);
        records.commit(new SystemTxn(List.of(), List.of(new SystemTxn.Change(told, null))))
                .join();
        CompletableFuture<?> firstLook = once(() -> records.get(told).isPresent());
        third.renewal.start();
        firstLook.get(1, TimeUnit.MINUTES);

        records.failOnce(told);
        CompletableFuture<?> believes = once(() -> rotation.progress()
                .filter(progress -> !progress.waitingFor().contains("n3"))
                .isPresent());
        rotation.start(null, TestPki.CLUSTER, Duration.ZERO);

        assertThat(believes).succeedsWithin(Duration.ofMinutes(1));
    }

    private CompletableFuture<?> once(BooleanSupplier condition) {
        CompletableFuture<?> met = new CompletableFuture<>();
        records.listen(() -> {
            if (condition.getAsBoolean()) {
                met.complete(null);
            }
        });
        return met;
    }

    @Test
    void rotatesExpiredCa() throws Exception {
        now.advance(ClusterCa.LIFETIME.plus(Duration.ofDays(1)));
        checkAll();

        rotation.start(null, TestPki.CLUSTER, Duration.ofHours(1)); // an expired CA gets no grace period
        for (int step = 0; step < 3; step++) {
            checkAll();
            rotation.advance();
        }
        checkAll();

        assertThat(rotation.progress()).isEmpty();
        for (Node node : nodes) {
            node.identity.credentials().orElseThrow().certificate().checkValidity(Date.from(now.instant()));
            assertThat(node.trustedCas()).containsExactly(node.issuer());
        }
    }

    @Test
    void revokingMemberRevokesItsClientCertificate() throws Exception {
        DenyList denyList = new DenyList();
        denyList.follow(records);
        X509Certificate mine = client(nodes.get(1));
        assertThat(client(nodes.get(0))).isNotEqualTo(mine);

        new Revocations(records, now).revokeMember(2, "stolen");

        assertThat(denyList.denies(mine)).isTrue();
        assertThat(denyList.denies(2)).isTrue();
        assertThat(denyList.denies(client(nodes.get(0)))).isFalse();
    }

    private static X509Certificate client(Node node) throws Exception {
        return node.directory.credentials(CertificateRole.CLIENT).orElseThrow().certificate();
    }

    @Test
    void keepsOldCaForGracePeriod() throws Exception {
        rotation.start(null, TestPki.CLUSTER, Duration.ofHours(1));
        for (int i = 0; i < 3; i++) {
            checkAll();
            rotation.advance();
        }
        assertThat(authorities.trusted()).hasSize(2);
        SpkiPin next = SpkiPin.parse(rotation.progress().orElseThrow().to());
        for (Node node : nodes) {
            node.renewal.renewAll();
            assertThat(node.issuer())
                    .as("clients with the old ca.crt trust no other")
                    .isEqualTo(old);
            assertThat(SpkiPin.of(node.directory
                            .credentials(CertificateRole.CLIENT)
                            .orElseThrow()
                            .chain()
                            .get(1)))
                    .isEqualTo(next);
            assertThat(node.directory.trustedCas()).hasSize(2);
        }
        X509Certificate handedOut = client(nodes.get(0));

        now.advance(Duration.ofHours(1));
        rotation.advance();
        checkAll();
        rotation.advance();

        assertThat(client(nodes.get(0))).isEqualTo(handedOut);

        assertThat(authorities.trusted()).hasSize(1);
    }

    @Test
    void undoBeforeReissueRestoresOldCa() throws Exception {
        rotation.start(null, TestPki.CLUSTER, Duration.ZERO);
        checkAll();

        rotation.undo();
        rotation.advance();
        checkAll();

        assertThat(rotation.progress()).isEmpty();
        assertThat(authorities.signingPin()).contains(old);
        assertThat(nodes).allSatisfy(node -> assertThat(node.trustedCas()).containsExactly(old));
    }

    @Test
    void undoAfterReissueRestoresOldCa() throws Exception {
        rotation.start(null, TestPki.CLUSTER, Duration.ofHours(1));
        checkAll();
        rotation.advance();
        now.advance(Duration.ofHours(1));
        rotation.advance();
        checkAll();
        assertThat(nodes).noneSatisfy(node -> assertThat(node.issuer()).isEqualTo(old));

        rotation.undo();
        assertThat(rotation.progress().orElseThrow().undone()).isTrue();
        assertThat(rotation.progress().orElseThrow().waitingFor()).containsExactly("n1", "n2", "n3");
        checkAll();
        rotation.advance();
        checkAll();

        assertThat(rotation.progress()).isEmpty();
        assertThat(nodes).allSatisfy(node -> {
            assertThat(node.issuer()).isEqualTo(old);
            assertThat(node.trustedCas()).containsExactly(old);
        });
    }

    @Test
    void rejectsSecondRotationAndUndoWithoutRotation() throws Exception {
        assertThatThrownBy(rotation::undo).isInstanceOf(IllegalStateException.class);
        rotation.start(null, TestPki.CLUSTER, Duration.ZERO);

        assertThatThrownBy(() -> rotation.start(null, TestPki.CLUSTER, Duration.ZERO))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("rotation is already in progress");
    }

    /** The removed member has the old key-encryption key and access to all later system records. */
    @Test
    void removedMemberCannotDecryptKeyOfLaterCa() throws Exception {
        Node removed = nodes.remove(2);
        members.count = 2;
        KeyEncryptionKeys its = new KeyEncryptionKeys(removed.directory, records);
        assertThat(its.signing()).as("of the one before").isEqualTo(kek);

        rotation.start(null, TestPki.CLUSTER, Duration.ofHours(1));
        for (int step = 0; step < 3; step++) {
            assertThat(its.storeKeys()).containsExactly(old.toString());
            checkAll();
            rotation.advance();
        }
        now.advance(Duration.ofHours(1));
        rotation.advance();
        checkAll();
        rotation.advance();
        checkAll();

        assertThat(rotation.progress()).isEmpty();
        assertThatThrownBy(its::signing).isInstanceOf(CertificateException.class);
        assertThat(its.storeKeys()).isEmpty();
        KeyEncryptionKey next = new KeyEncryptionKeys(nodes.get(0).directory, records).signing();
        assertThat(next).isNotEqualTo(kek);
        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.directory.keyEncryptionKeys())
                        .as("those who stayed")
                        .containsExactly(next));
    }

    /** The revoked member therefore blocks the rotation until it is removed. */
    @Test
    void revokedMemberGetsNoKeyShare() throws Exception {
        KeyEncryptionKeys its = new KeyEncryptionKeys(nodes.get(2).directory, records);
        new Revocations(records, now).revokeMember(3, "stolen");

        rotation.start(null, TestPki.CLUSTER, Duration.ZERO);
        nodes.get(0).renewal.check();
        rotation.advance();

        assertThat(its.storeKeys()).containsExactly(old.toString());
        assertThat(new KeyEncryptionKeys(nodes.get(1).directory, records).storeKeys())
                .hasSize(2);
    }

    @Test
    void completesIfMembersRestartAtEachStep() throws Exception {
        rotation.start(null, TestPki.CLUSTER, Duration.ZERO);
        for (int step = 0; step < 4; step++) {
            for (int i = 0; i < nodes.size(); i++) {
                nodes.get(i).renewal.close();
                nodes.set(i, started(nodes.get(i).directory));
                nodes.get(i).renewal.check();
                rotation.advance();
            }
        }

        assertThat(rotation.progress()).isEmpty();
        assertThat(nodes).allSatisfy(node -> {
            assertThat(node.issuer()).isNotEqualTo(old);
            assertThat(node.directory.keyEncryptionKeys()).hasSize(1).doesNotContain(kek);
        });
    }

    /**
     * The member's key share was made for its previous certificate, so like a newly joined member it has no usable
     * share.
     */
    @Test
    void waitsUntilMemberHasNewKeyEncryptionKey() throws Exception {
        rotation.start(null, TestPki.CLUSTER, Duration.ZERO);
        Node another = nodes.get(2);
        certify(another.directory, 3);
        another.identity.setCredentials(
                another.directory.credentials(CertificateRole.NODE).orElseThrow());

        checkAll();
        assertThat(rotation.progress().orElseThrow().waitingFor()).containsExactly("n3");
        rotation.advance();
        checkAll();
        rotation.advance();

        assertThat(rotation.progress().orElseThrow().phase()).isEqualTo(Phase.REISSUE);
        checkAll();
        assertThat(another.issuer()).isNotEqualTo(old);
    }

    @Test
    void reusesKeyEncryptionKeyIfMemberRunsOlderVersion() throws Exception {
        NodeCertificate told = NodeCertificate.find(records, 3).orElseThrow();
        NodeCertificate asBefore = new NodeCertificate(
                told.memberId(),
                told.name(),
                told.serial(),
                told.notAfterSeconds(),
                told.issuer(),
                told.believed(),
                told.notBeforeSeconds(),
                null);
        records.commit(new SystemTxn(List.of(), List.of(asBefore.recordChange())))
                .join();

        rotation.start(null, TestPki.CLUSTER, Duration.ZERO);
        checkAll();
        rotation.advance();

        assertThat(authorities.signingPin()).isNotEqualTo(Optional.of(old));
        assertThat(authorities.isDecryptableBy(kek))
                .as("by the key that it has")
                .isTrue();
    }

    /** A fixed list of members that does not support membership changes. */
    private static final class FixedMembers extends StubMembers {
        private long count = 3;

        @Override
        public List<Member> all() {
            return LongStream.rangeClosed(1, count)
                    .mapToObj(id -> new Member(id, "n" + id, new PeerAddress("10.0.0.1" + id, 2380), false))
                    .toList();
        }

        @Override
        public List<MemberProgress> progress() {
            return List.of();
        }

        @Override
        public CompletableFuture<Void> addLearner(Member member) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> promote(long memberId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> demote(long memberId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> remove(long memberId) {
            throw new UnsupportedOperationException();
        }
    }
}
