package io.quorlite.agent.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
        X509Certificate authority = directory.authorities().get(0);
        for (CertificateRole role : CertificateRole.values()) {
            X509Certificate certificate =
                    directory.credentials(role).orElseThrow().certificate();
            certificate.verify(authority.getPublicKey());
            assertThat(LeafIdentity.of(certificate).orElseThrow().role()).isEqualTo(role);
        }
        assertThat(new AuthorityRecords(records).issued())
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
        String key = Pem.of(new AuthorityRecords(records)
                        .signing(directory.keyEncryptionKey().orElseThrow())
                        .key())
                .substring(40, 80);

        assertThat(records.list(""))
                .allSatisfy(found -> assertThat(new String(found.value().unsafeArray(), StandardCharsets.UTF_8))
                        .doesNotContain(key)
                        .doesNotContain("PRIVATE"));
        assertThatThrownBy(() -> new AuthorityRecords(records).signing(KeyEncryptionKey.generate()))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void interruptedInitResumesWithSameCa() throws Exception {
        SpkiPin pin = new AuthorityRecords(records).signingPin().orElseThrow();
        Files.delete(directory.certificatePath(CertificateRole.NODE));

        NodeSecurity again = NodeSecurity.open(directory, now);
        assertThat(again.certificate()).isEmpty();
        again.initialise(records, null, SELF, settings);

        assertThat(new AuthorityRecords(records).signingPin()).contains(pin);
        assertThat(again.certificate()).isPresent();
    }

    @Test
    void replacesCaOfAbandonedInit() throws Exception {
        ClusterAuthority company = ClusterAuthority.create(77, now.instant());
        directory.clear();
        NodeSecurity.open(directory, now).initialise(records, company, SELF, settings);

        assertThat(new AuthorityRecords(records).believed()).containsExactly(company.certificate());
        assertThat(directory.authorities()).containsExactly(company.certificate());
        directory
                .credentials(CertificateRole.ADMIN)
                .orElseThrow()
                .certificate()
                .verify(company.certificate().getPublicKey());

        directory.clear();
        NodeSecurity.open(directory, now).initialise(records, null, SELF, settings);

        assertThat(new AuthorityRecords(records).believed()).singleElement().isNotEqualTo(company.certificate());
    }

    @Test
    void memberWithLostFilesDoesNotReplaceSharedCa() throws Exception {
        SpkiPin pin = new AuthorityRecords(records).signingPin().orElseThrow();
        tellOfAnother(8);
        directory.clear();

        assertThatThrownBy(() -> NodeSecurity.open(directory, now).initialise(records, null, SELF, settings))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("cannot decrypt the CA private key");

        assertThat(new AuthorityRecords(records).signingPin()).contains(pin);
    }

    @Test
    void renewsAfterTwoThirdsOfLifetime() throws Exception {
        X509Certificate first = security.certificate().orElseThrow();
        ReloadingIdentity shown = new ReloadingIdentity(now);
        shown.believe(security.authorities());
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);

        now.pass(Duration.ofDays(240));
        renewal.look();
        assertThat(directory.credentials(CertificateRole.NODE).orElseThrow().certificate())
                .isEqualTo(first);

        now.pass(Duration.ofDays(6));
        renewal.look();

        X509Certificate second =
                directory.credentials(CertificateRole.NODE).orElseThrow().certificate();
        assertThat(second.getNotAfter()).isAfter(first.getNotAfter());
        assertThat(second.getPublicKey()).isNotEqualTo(first.getPublicKey());
        assertThat(LeafIdentity.of(second)).contains(SELF);
        assertThat(shown.shown().orElseThrow().certificate()).isEqualTo(second);
        assertThat(new AuthorityRecords(records).issued()).hasSize(6);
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
        now.pass(Duration.ofDays(300));
        Renewal renewal = new Renewal(directory, new ReloadingIdentity(now), records, denyList, settings, now);

        renewal.look();

        assertThat(directory.credentials(CertificateRole.NODE).orElseThrow().certificate())
                .isEqualTo(first);
        renewal.close();
    }

    @Test
    void renewsExpiredCertificatesAtFirstCheck() throws Exception {
        ReloadingIdentity shown = new ReloadingIdentity(now);
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);
        now.pass(Duration.ofDays(500));

        renewal.look();

        for (CertificateRole role : CertificateRole.values()) {
            directory.credentials(role).orElseThrow().certificate().checkValidity(Date.from(now.instant()));
        }
        renewal.close();
    }

    @Test
    void replacesMissingKeysAndStillRenewsOtherRoles() throws Exception {
        ReloadingIdentity shown = new ReloadingIdentity(now);
        shown.show(directory.credentials(CertificateRole.NODE).orElseThrow());
        shown.believe(directory.authorities());
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);
        Files.delete(folder.resolve("pki/client.key"));
        Files.delete(folder.resolve("pki/node.key"));
        assertThatThrownBy(() -> directory.credentials(CertificateRole.CLIENT))
                .hasMessageMatching("the private key .*client.key for the certificate .*client.crt is missing");
        now.pass(Duration.ofDays(300));

        renewal.look();

        for (CertificateRole role : CertificateRole.values()) {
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
        now.pass(ClusterAuthority.LIFETIME.minus(Duration.ofDays(100)));
        renewal.look();
        X509Certificate last =
                directory.credentials(CertificateRole.NODE).orElseThrow().certificate();
        assertThat(last.getNotAfter()).isEqualTo(directory.authorities().get(0).getNotAfter());

        for (int days : new int[] {90, 9, 2, 400}) {
            now.pass(Duration.ofDays(days));
            renewal.look();
        }

        assertThat(directory.credentials(CertificateRole.NODE).orElseThrow().certificate())
                .isEqualTo(last);
        renewal.close();
    }

    /** The certificate was issued while the clock was ahead. */
    @Test
    void replacesCertificateThatIsNotYetValid() throws Exception {
        ReloadingIdentity shown = new ReloadingIdentity(now);
        now.pass(Duration.ofDays(700));
        new Renewal(directory, shown, records, new DenyList(), settings, now).look();

        now.pass(Duration.ofDays(-700));
        new Renewal(directory, shown, records, new DenyList(), settings, now).look();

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

        now.pass(Duration.ofDays(-700));
        new Renewal(directory, new ReloadingIdentity(now), records, new DenyList(), settings, now).look();

        assertThat(directory.credentials(CertificateRole.NODE).orElseThrow().certificate())
                .isEqualTo(good);
    }

    /** Each issued certificate leaves a system record for a year, and a failed renewal is retried soon. */
    @Test
    void issuesNoCertificateIfKeyCannotBeStored() throws Exception {
        int issued = new AuthorityRecords(records).issued().size();
        now.pass(Duration.ofDays(300));
        ReloadingIdentity shown = new ReloadingIdentity(now);
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);
        for (CertificateRole role : CertificateRole.values()) {
            Files.createDirectories(folder.resolve("pki/" + role.word() + ".key.next.new/in-the-way"));
        }

        assertThatThrownBy(renewal::look).hasMessageContaining("cannot renew the node certificate");

        assertThat(new AuthorityRecords(records).issued()).hasSize(issued);
        renewal.close();
    }

    /** A revoked member may be the only survivor, from which the cluster is then rebuilt. */
    @Test
    void initLiftsRevocationOfFirstMember() throws Exception {
        new Revocations(records, now).revokeMember(SELF.memberId(), "taken over");
        directory.setAside();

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
        tellOfAnother(8);
        ReloadingIdentity shown = new ReloadingIdentity(now);
        shown.show(directory.credentials(CertificateRole.NODE).orElseThrow());
        shown.believe(directory.authorities());
        Renewal renewal = new Renewal(directory, shown, records, new DenyList(), settings, now);

        now.pass(Duration.ofDays(700));
        renewal.look();
        renewal.look();
        String name = DenyList.RECORDS + DenyList.serial(revoked);
        assertThat(records.get(name)).isPresent();

        tellOfAnother(8); // a second member's clock confirms that the time has passed
        renewal.look();
        assertThat(records.get(name)).isEmpty();
        renewal.close();
    }

    private void tellOfAnother(long memberId) throws Exception {
        LeafIdentity another = LeafIdentity.node(TestPki.CLUSTER, memberId, "n" + memberId);
        Credentials its = new TestPki(now.instant()).issue(another, settings.lifetime(), now.instant());
        records.commit(new SystemTxn(
                        List.of(),
                        List.of(NodeCertificate.of(another, new ReloadingIdentity(now), its)
                                .told())))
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
