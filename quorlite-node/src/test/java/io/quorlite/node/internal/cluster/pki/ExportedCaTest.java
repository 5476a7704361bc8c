package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.cluster.pki.CaRecords.State;
import io.quorlite.node.internal.cluster.pki.CaRotation.Phase;
import io.quorlite.node.internal.cluster.pki.CaRotation.Rotation;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the CA's way from an export through {@link RestoredCa} to the checks of {@link InheritedClients}. */
class ExportedCaTest {
    private static final String REVOKED = "its certificate was revoked";
    private static final String FOREIGN = "the certificate belongs to cluster";

    @TempDir
    Path folder;

    private final TestClock now = new TestClock();
    private final RenewalSettings settings = RenewalSettings.of(List.of("127.0.0.1"));
    private Cluster lost;

    /** A cluster with one member, whose ID is the cluster's ID. */
    private final class Cluster {
        final long id;
        final MemoryRecords records = new MemoryRecords();
        final PkiDirectory directory;
        final NodeSecurity security;

        Cluster(long id, byte @Nullable [] exported, @Nullable ClusterCa provided) throws Exception {
            this.id = id;
            directory = new PkiDirectory(folder.resolve("cluster-" + id));
            if (exported != null) {
                RestoredCa.stage(
                        ExportedCa.parse(exported, now.instant()), directory, LeafIdentity.hex(id), now.instant());
            }
            security = NodeSecurity.open(directory, now);
            RestoredCa.commit(directory, records, id);
            security.initialise(records, provided, LeafIdentity.node(id, id, "n1"), settings);
        }

        byte[] export() throws Exception {
            return ExportedCa.export(records, directory, id);
        }

        X509Certificate own(CertificateRole role) throws Exception {
            return directory.credentials(role).orElseThrow().certificate();
        }

        X509Certificate issue(CertificateRole role, String name) throws Exception {
            return new ExternalIssuer(directory, records, now)
                    .issue(
                            LeafCertificates.newKeys().getPublic(),
                            new LeafIdentity(id, role, 0, name),
                            null,
                            "dir",
                            null)
                    .chain()
                    .get(0);
        }

        void revoke(String name) {
            commit(new SystemTxn(List.of(), new Revocations(records, now).ofHolder(name, "test")));
        }

        void commit(SystemTxn txn) {
            assertThat(records.commit(txn).join()).isTrue();
        }

        @Nullable String etcdRefusal(X509Certificate certificate) {
            return new InheritedClients(records, now).etcd(security.etcdCheck()).refusal(certificate, 0);
        }

        @Nullable String adminRefusal(X509Certificate certificate) {
            return new InheritedClients(records, now)
                    .admin(security.adminCheck())
                    .refusal(certificate, 0);
        }
    }

    @BeforeEach
    void createCluster() throws Exception {
        lost = new Cluster(1, null, null);
    }

    @Test
    void changesOnlyWithClientCertificatesAndRevocations() throws Exception {
        byte[] first = lost.export();
        now.advance(Duration.ofDays(400));
        lost.commit(new SystemTxn(List.of(), new Revocations(lost.records, now).ofMember(7, "test")));
        assertThat(lost.export()).isEqualTo(first);

        lost.issue(CertificateRole.CLIENT, "app");
        byte[] second = lost.export();
        lost.revoke("app");
        assertThat(List.of(first, second, lost.export()).stream().map(ExportedCaTest::text))
                .doesNotHaveDuplicates();
    }

    @Test
    void restoredClusterHasTheSameCaUnderANewKeyEncryptionKey() throws Exception {
        Cluster restored = new Cluster(2, lost.export(), null);

        assertThat(restored.directory.trustedCas()).isEqualTo(lost.directory.trustedCas());
        restored.own(CertificateRole.NODE)
                .verify(lost.directory.trustedCas().get(0).getPublicKey());
        assertThat(restored.directory.keyEncryptionKey()).isNotEqualTo(lost.directory.keyEncryptionKey());
        assertThat(text(lost.export()))
                .doesNotContain(lost.directory.keyEncryptionKey().orElseThrow().text());
        assertThat(restored.directory.path().resolve("restored-ca.json")).doesNotExist();
    }

    @Test
    void keepsACaThatTheUserProvided() throws Exception {
        ClusterCa company = ClusterCa.create(99, now.instant());
        Cluster restored = new Cluster(3, new Cluster(2, null, company).export(), null);

        assertThat(restored.directory.trustedCas()).containsExactly(company.certificate());
    }

    @Test
    void admitsClientsInTheirRolesButNoCredentialsOfOldNodes() throws Exception {
        X509Certificate admin = lost.issue(CertificateRole.ADMIN, NodeSecurity.ADMIN);
        X509Certificate metrics = lost.issue(CertificateRole.METRICS, "prometheus");
        Cluster restored = new Cluster(2, lost.export(), null);

        assertThat(restored.etcdRefusal(lost.own(CertificateRole.CLIENT))).isNull();
        assertThat(restored.adminRefusal(lost.own(CertificateRole.CLIENT))).contains("not authorized on this port");
        assertThat(restored.adminRefusal(admin)).isNull();
        assertThat(restored.adminRefusal(metrics)).isNull();
        for (CertificateRole role : List.of(CertificateRole.NODE, CertificateRole.ADMIN)) {
            assertThat(restored.etcdRefusal(lost.own(role))).contains(FOREIGN);
            assertThat(restored.adminRefusal(lost.own(role))).contains(FOREIGN);
        }
        assertThat(restored.security.peerSecurity().check().refusal(lost.own(CertificateRole.NODE), lost.id))
                .contains("belongs to cluster");
    }

    @Test
    void revokedCertificatesStayRevokedThroughTwoRestores() throws Exception {
        X509Certificate stolen = lost.issue(CertificateRole.CLIENT, "app");
        lost.revoke("app");
        X509Certificate replacement = lost.issue(CertificateRole.CLIENT, "app");
        X509Certificate gone = lost.issue(CertificateRole.CLIENT, "gone");
        Cluster restored = new Cluster(2, lost.export(), null);
        restored.revoke("gone");
        X509Certificate successor = restored.issue(CertificateRole.CLIENT, "gone");
        Cluster again = new Cluster(3, restored.export(), null);

        for (Cluster cluster : List.of(restored, again)) {
            assertThat(cluster.etcdRefusal(stolen)).isEqualTo(REVOKED);
            assertThat(cluster.etcdRefusal(gone)).isEqualTo(REVOKED);
            assertThat(cluster.etcdRefusal(replacement)).isNull();
            assertThat(cluster.etcdRefusal(successor)).isNull();
        }
    }

    @Test
    void admitsCertificatesRenewedAfterTheBackupUntilTheirNameIsRevoked() throws Exception {
        lost.issue(CertificateRole.CLIENT, "app");
        byte[] exported = lost.export();
        X509Certificate renewed = lost.issue(CertificateRole.CLIENT, "app");
        Cluster restored = new Cluster(2, exported, null);

        assertThat(restored.etcdRefusal(renewed)).isNull();
        assertThat(restored.etcdRefusal(lost.issue(CertificateRole.CLIENT, "unknown")))
                .contains(FOREIGN);
        assertThat(restored.adminRefusal(lost.issue(CertificateRole.ADMIN, "app")))
                .contains(FOREIGN);
        restored.revoke("app");
        assertThat(restored.etcdRefusal(renewed)).isEqualTo(REVOKED);
    }

    @Test
    void resumesARotationWithBothCasAndAFullGracePeriod() throws Exception {
        ClusterCa next = ClusterCa.create(lost.id, now.instant());
        KeyEncryptionKey nextKek = KeyEncryptionKey.generate();
        String from = new CaRecords(lost.records).signingPin().orElseThrow().toString();
        long started = now.instant().getEpochSecond();
        lost.commit(SystemTxn.put(
                CaRecords.recordName(next.pin()),
                RecordJson.write(CaRecords.encrypted(next, nextKek, State.BELIEVED))));
        lost.commit(SystemTxn.put(
                "pki/rotation",
                RecordJson.write(new Rotation(
                        Phase.BELIEVE, from, next.pin().toString(), started, started + 3600, false, true))));
        assertThatThrownBy(lost::export).hasMessageContaining("cannot decrypt the private key of the CA " + next.pin());
        lost.directory.store(next.pin(), nextKek);
        byte[] exported = lost.export();
        now.advance(Duration.ofDays(1));

        Cluster restored = new Cluster(2, exported, null);

        assertThat(restored.directory.trustedCas())
                .containsExactly(lost.directory.trustedCas().get(0), next.certificate());
        assertThat(new KeyEncryptionKeys(restored.directory, restored.records).storeKeys())
                .hasSize(2);
        assertThat(RecordJson.read(restored.records.get("pki/rotation").orElseThrow(), Rotation.class)
                        .dropAfter())
                .isEqualTo(now.instant().getEpochSecond() + 3600);
    }

    @Test
    void stagedFileHasNoPlaintextKeyAndAffectsOnlyItsCluster() throws Exception {
        PkiDirectory directory = new PkiDirectory(folder.resolve("staged"));
        RestoredCa.stage(ExportedCa.parse(lost.export(), now.instant()), directory, LeafIdentity.hex(2), now.instant());
        assertThat(Files.readString(directory.path().resolve("restored-ca.json")))
                .doesNotContain("PRIVATE KEY");

        MemoryRecords other = new MemoryRecords();
        RestoredCa.commit(directory, other, 3);
        assertThat(other.list("")).isEmpty();
    }

    @Test
    void commitsMoreRecordsThanOneTransactionHolds() throws Exception {
        for (int i = 0; i < SystemTxn.CHANGES_MAX; i++) {
            lost.commit(new SystemTxn(
                    List.of(),
                    List.of(new IssuedCertificate("a" + i, "client", "c" + i, null, null, "", 0, Long.MAX_VALUE, null)
                            .recordChange())));
        }

        assertThat(new CaRecords(new Cluster(2, lost.export(), null).records).issued())
                .hasSizeGreaterThan(SystemTxn.CHANGES_MAX);
    }

    @Test
    void rejectsAnExpiredCaAndAnUnknownFormat() throws Exception {
        byte[] exported = lost.export();
        assertThatThrownBy(() -> ExportedCa.parse(exported, now.instant().plus(Duration.ofDays(4000))))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("expired");
        byte[] newer = text(exported).replace("\"format\":1", "\"format\":2").getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> ExportedCa.parse(newer, now.instant())).hasMessageContaining("format");
    }

    private static String text(byte[] exported) {
        return new String(exported, StandardCharsets.UTF_8);
    }
}
