package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.Pem;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeSecurityTest {
    private static final LeafIdentity SELF = LeafIdentity.node(TestPki.CLUSTER, 7, "n1");

    @TempDir
    Path folder;

    private final TestClock now = new TestClock();
    private final MemoryRecords records = new MemoryRecords();
    private final RenewalSettings settings = RenewalSettings.of(List.of("10.0.0.11"));
    private PkiDirectory directory;
    private NodeSecurity security;

    @BeforeEach
    void initialise() throws Exception {
        directory = new PkiDirectory(folder.resolve("pki"));
        security = NodeSecurity.open(directory, now);
        security.initialise(records, null, SELF, settings);
    }

    @AfterEach
    void close() {
        security.close();
    }

    @Test
    void initIssuesCertificateForEveryRole() throws Exception {
        X509Certificate authority = directory.trustedCas().get(0);
        for (CertificateRole role : CertificateRole.ON_NODE) {
            X509Certificate certificate =
                    directory.credentials(role).orElseThrow().certificate();
            certificate.verify(authority.getPublicKey());
            assertThat(LeafIdentity.of(certificate).orElseThrow().role()).isEqualTo(role);
        }
        assertThat(new CaRecords(records).issued())
                .extracting(IssuedCertificate::role)
                .containsExactlyInAnyOrder("node", "client", "admin");
        assertThat(security.peerSecurity()
                        .check()
                        .refusal(security.certificate().orElseThrow(), 7))
                .isNull();
        assertThat(NodeSecurity.open(directory, now).certificate()).isEqualTo(security.certificate());
    }

    @Test
    void noRecordContainsUnencryptedCaKey() throws Exception {
        String key = Pem.of(new CaRecords(records)
                        .signing(directory.keyEncryptionKey().orElseThrow())
                        .key())
                .substring(40, 80);

        assertThat(records.list(""))
                .allSatisfy(found -> assertThat(new String(found.value().unsafeArray(), StandardCharsets.UTF_8))
                        .doesNotContain(key)
                        .doesNotContain("PRIVATE"));
        assertThatThrownBy(() -> new CaRecords(records).signing(KeyEncryptionKey.generate()))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void interruptedInitResumesWithSameCa() throws Exception {
        SpkiPin pin = new CaRecords(records).signingPin().orElseThrow();
        Files.delete(directory.certificatePath(CertificateRole.NODE));

        NodeSecurity again = NodeSecurity.open(directory, now);
        assertThat(again.certificate()).isEmpty();
        again.initialise(records, null, SELF, settings);

        assertThat(new CaRecords(records).signingPin()).contains(pin);
        assertThat(again.certificate()).isPresent();
    }

    @Test
    void replacesCaOfAbandonedInit() throws Exception {
        ClusterCa company = ClusterCa.create(77, now.instant());
        directory.clear();
        NodeSecurity.open(directory, now).initialise(records, company, SELF, settings);

        assertThat(new CaRecords(records).trusted()).containsExactly(company.certificate());
        assertThat(directory.trustedCas()).containsExactly(company.certificate());
        directory
                .credentials(CertificateRole.ADMIN)
                .orElseThrow()
                .certificate()
                .verify(company.certificate().getPublicKey());

        directory.clear();
        NodeSecurity.open(directory, now).initialise(records, null, SELF, settings);

        assertThat(new CaRecords(records).trusted()).singleElement().isNotEqualTo(company.certificate());
    }

    @Test
    void memberWithLostFilesDoesNotReplaceSharedCa() throws Exception {
        SpkiPin pin = new CaRecords(records).signingPin().orElseThrow();
        publishOtherMember(8);
        directory.clear();

        assertThatThrownBy(() -> NodeSecurity.open(directory, now).initialise(records, null, SELF, settings))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("cannot decrypt the CA private key");

        assertThat(new CaRecords(records).signingPin()).contains(pin);
    }

    @Test
    void renewsAfterTwoThirdsOfLifetime() throws Exception {
        X509Certificate first = security.certificate().orElseThrow();
        ReloadingIdentity shown = new ReloadingIdentity(now);
        shown.setTrustedCas(security.trustedCas());
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);

        now.advance(Duration.ofDays(240));
        renewal.check();
        assertThat(directory.credentials(CertificateRole.NODE).orElseThrow().certificate())
                .isEqualTo(first);

        now.advance(Duration.ofDays(6));
        renewal.check();

        X509Certificate second =
                directory.credentials(CertificateRole.NODE).orElseThrow().certificate();
        assertThat(second.getNotAfter()).isAfter(first.getNotAfter());
        assertThat(second.getPublicKey()).isNotEqualTo(first.getPublicKey());
        assertThat(LeafIdentity.of(second)).contains(SELF);
        assertThat(shown.credentials().orElseThrow().certificate()).isEqualTo(second);
        assertThat(new CaRecords(records).issued()).hasSize(6);
        renewal.close();
    }

    @Test
    void twoMinuteCertificateIsRenewedAfterEightySeconds() throws Exception {
        RenewalSettings brief = new RenewalSettings(List.of(), Duration.ofMinutes(2), RenewalSettings.RENEW_AT);
        Credentials issued = new TestPki(now.instant()).issue(SELF, brief.lifetime(), now.instant());

        assertThat(Duration.between(now.instant(), brief.renewalOf(issued.certificate())))
                .isBetween(Duration.ofSeconds(78), Duration.ofSeconds(82));
        assertThat(brief.interval()).isEqualTo(Duration.ofSeconds(3));
        assertThat(RenewalSettings.of(List.of()).interval()).isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void revokedNodeDoesNotRenewItsCertificate() throws Exception {
        X509Certificate first = security.certificate().orElseThrow();
        DenyList denyList = new DenyList();
        denyList.follow(records);
        records.commit(SystemTxn.put(DenyList.RECORDS + DenyList.serial(first), Bytes.utf8("{}")))
                .join();
        now.advance(Duration.ofDays(300));
        Renewal renewal = new Renewal(directory, new ReloadingIdentity(now), records, denyList, settings, now);

        renewal.check();

        assertThat(directory.credentials(CertificateRole.NODE).orElseThrow().certificate())
                .isEqualTo(first);
        renewal.close();
    }

    @Test
    void renewsExpiredCertificatesAtFirstCheck() throws Exception {
        ReloadingIdentity shown = new ReloadingIdentity(now);
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);
        now.advance(Duration.ofDays(500));

        renewal.check();

        for (CertificateRole role : CertificateRole.ON_NODE) {
            directory.credentials(role).orElseThrow().certificate().checkValidity(Date.from(now.instant()));
        }
        renewal.close();
    }

    @Test
    void replacesMissingKeysAndStillRenewsOtherRoles() throws Exception {
        ReloadingIdentity shown = new ReloadingIdentity(now);
        shown.setCredentials(directory.credentials(CertificateRole.NODE).orElseThrow());
        shown.setTrustedCas(directory.trustedCas());
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);
        Files.delete(folder.resolve("pki/client.key"));
        Files.delete(folder.resolve("pki/node.key"));
        assertThatThrownBy(() -> directory.credentials(CertificateRole.CLIENT))
                .hasMessageMatching("the private key .*client.key for the certificate .*client.crt is missing");
        now.advance(Duration.ofDays(300));

        renewal.check();

        for (CertificateRole role : CertificateRole.ON_NODE) {
            X509Certificate certificate =
                    directory.credentials(role).orElseThrow().certificate();
            assertThat(certificate.getNotAfter())
                    .isAfter(Date.from(now.instant().plus(Duration.ofDays(300))));
            assertThat(LeafIdentity.of(certificate).orElseThrow().role()).isEqualTo(role);
        }
        renewal.close();
    }

    /** A renewed certificate would expire no later, so every check would renew it again. */
    @Test
    void doesNotRenewCertificateThatExpiresWithCa() throws Exception {
        ReloadingIdentity shown = new ReloadingIdentity(now);
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);
        now.advance(ClusterCa.LIFETIME.minus(Duration.ofDays(100)));
        renewal.check();
        X509Certificate last =
                directory.credentials(CertificateRole.NODE).orElseThrow().certificate();
        assertThat(last.getNotAfter()).isEqualTo(directory.trustedCas().get(0).getNotAfter());

        for (int days : new int[] {90, 9, 2, 400}) {
            now.advance(Duration.ofDays(days));
            renewal.check();
        }

        assertThat(directory.credentials(CertificateRole.NODE).orElseThrow().certificate())
                .isEqualTo(last);
        renewal.close();
    }

    /** The certificate was issued while the clock was ahead. */
    @Test
    void replacesCertificateThatIsNotYetValid() throws Exception {
        ReloadingIdentity shown = new ReloadingIdentity(now);
        now.advance(Duration.ofDays(700));
        new Renewal(directory, shown, records, new DenyList(), settings, now).check();

        now.advance(Duration.ofDays(-700));
        new Renewal(directory, shown, records, new DenyList(), settings, now).check();

        directory.credentials(CertificateRole.NODE).orElseThrow().certificate().checkValidity(Date.from(now.instant()));
    }

    /**
     * A host without a hardware clock boots in the past. A certificate issued then would appear expired to all other
     * hosts.
     */
    @Test
    void doesNotRenewWhileClockIsBeforeCaStart() throws Exception {
        X509Certificate good =
                directory.credentials(CertificateRole.NODE).orElseThrow().certificate();

        now.advance(Duration.ofDays(-700));
        new Renewal(directory, new ReloadingIdentity(now), records, new DenyList(), settings, now).check();

        assertThat(directory.credentials(CertificateRole.NODE).orElseThrow().certificate())
                .isEqualTo(good);
    }

    /** Each issued certificate leaves a system record for a year, and a failed renewal is retried soon. */
    @Test
    void issuesNoCertificateIfKeyCannotBeStored() throws Exception {
        int issued = new CaRecords(records).issued().size();
        now.advance(Duration.ofDays(300));
        ReloadingIdentity shown = new ReloadingIdentity(now);
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);
        for (CertificateRole role : CertificateRole.ON_NODE) {
            Files.createDirectories(folder.resolve("pki/" + role.label() + ".key.next.new/in-the-way"));
        }

        assertThatThrownBy(renewal::check).hasMessageContaining("cannot renew the node certificate");

        assertThat(new CaRecords(records).issued()).hasSize(issued);
        renewal.close();
    }

    /** A revoked member may be the only survivor, from which the cluster is then rebuilt. */
    @Test
    void initLiftsRevocationOfFirstMember() throws Exception {
        new Revocations(records, now).revokeMember(SELF.memberId(), "taken over");
        directory.setAside(LeafIdentity.hex(TestPki.CLUSTER));

        NodeSecurity again = NodeSecurity.open(directory, now);
        again.initialise(records, null, SELF, settings);
        again.attach(records, settings);

        assertThat(again.peerSecurity().check().refusal(again.certificate().orElseThrow(), SELF.memberId()))
                .isNull();
        again.close();
    }

    @Test
    void oneFastClockDoesNotPruneRevocations() throws Exception {
        Revocations revocations = new Revocations(records, now);
        records.commit(new SystemTxn(List.of(), revocations.ofHolder(NodeSecurity.CLIENT, "stolen")))
                .join();
        X509Certificate revoked =
                directory.credentials(CertificateRole.CLIENT).orElseThrow().certificate();
        publishOtherMember(8);
        ReloadingIdentity shown = new ReloadingIdentity(now);
        shown.setCredentials(directory.credentials(CertificateRole.NODE).orElseThrow());
        shown.setTrustedCas(directory.trustedCas());
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);

        now.advance(Duration.ofDays(700));
        renewal.check();
        renewal.check();
        String name = DenyList.RECORDS + DenyList.serial(revoked);
        assertThat(records.get(name)).isPresent();

        publishOtherMember(8); // a second member's clock confirms that the time has passed
        renewal.check();
        assertThat(records.get(name)).isEmpty();
        renewal.close();
    }

    private void publishOtherMember(long memberId) throws Exception {
        LeafIdentity another = LeafIdentity.node(TestPki.CLUSTER, memberId, "n" + memberId);
        Credentials its = new TestPki(now.instant()).issue(another, settings.lifetime(), now.instant());
        records.commit(new SystemTxn(
                        List.of(),
                        List.of(NodeCertificate.of(another, new ReloadingIdentity(now), its)
                                .recordChange())))
                .join();
    }

    @Test
    void renewsOnDemandAndPresentsNewCertificateImmediately() throws Exception {
        X509Certificate first = security.certificate().orElseThrow();
        security.attach(records, settings);

        security.renewNow();

        assertThat(security.certificate().orElseThrow()).isNotEqualTo(first);
    }
}
