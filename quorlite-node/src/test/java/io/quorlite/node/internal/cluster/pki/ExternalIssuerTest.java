package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.cluster.pki.ExternalCertificates.Standing;
import io.quorlite.node.internal.cluster.pki.ExternalCertificates.State;
import io.quorlite.system.SystemTxn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalIssuerTest {
    private final TestClock now = new TestClock();
    private final MemoryRecords records = new MemoryRecords();
    private final Revocations revocations = new Revocations(records, now);
    private ExternalIssuer issuer;

    @BeforeEach
    void createCa(@TempDir Path folder) throws Exception {
        PkiDirectory directory = new PkiDirectory(folder);
        NodeSecurity.open(directory, now)
                .initialise(records, null, LeafIdentity.node(TestPki.CLUSTER, 1, "n1"), RenewalSettings.of(List.of()));
        issuer = new ExternalIssuer(directory, records, now);
    }

    private ExternalIssuer.Result issue(@Nullable Duration lifetime, @Nullable String replaces) throws Exception {
        return issuer.issue(
                LeafCertificates.newKeys().getPublic(),
                LeafIdentity.client(TestPki.CLUSTER, "app"),
                lifetime,
                "host:/etc/app",
                replaces);
    }

    private static String serial(ExternalIssuer.Result issued) {
        return DenyList.serial(issued.chain().get(0));
    }

    private List<Standing> all() {
        return new ExternalCertificates(records).all(now.instant());
    }

    private List<State> statesAfter(int days) {
        now.advance(Duration.ofDays(days));
        return all().stream().map(Standing::state).toList();
    }

    private void commit(List<SystemTxn.Change> changes) {
        records.commit(new SystemTxn(List.of(), changes)).join();
    }

    @Test
    void warnsFromThirtyDaysBeforeExpiryUntilAWeekAfter() throws Exception {
        issue(null, null);

        assertThat(statesAfter(334)).containsExactly(State.VALID);
        assertThat(all().get(0).warning()).isEmpty();
        assertThat(statesAfter(2)).containsExactly(State.EXPIRING);
        assertThat(all().get(0).warning().orElseThrow()).contains("of app in host:/etc/app expires at");
        assertThat(statesAfter(30)).containsExactly(State.EXPIRED);
        assertThat(statesAfter(7)).isEmpty();
    }

    @Test
    void renewalKeepsTheLifetimeAndEndsTheWarning() throws Exception {
        String first = serial(issue(Duration.ofDays(9), null));
        assertThat(statesAfter(5)).containsExactly(State.VALID);
        assertThat(statesAfter(2)).containsExactly(State.EXPIRING);

        issue(null, first);

        assertThat(statesAfter(0)).containsExactly(State.REPLACED, State.VALID);
        assertThat(statesAfter(7)).containsExactly(State.EXPIRING);
    }

    @Test
    void revocationEndsTheWarningOfAnExpiredCertificateAndForbidsRenewal() throws Exception {
        String first = serial(issue(Duration.ofDays(1), null));
        assertThat(statesAfter(2)).containsExactly(State.EXPIRED);

        commit(revocations.ofHolder("app", "test"));

        assertThat(all()).isEmpty();
        assertThatThrownBy(() -> issue(null, first)).hasMessageContaining("was revoked");
    }

    @Test
    void certificateSurvivesTheRemovalOfTheNodeThatIssuedIt() throws Exception {
        issue(null, null);
        revocations.revokeMember(1, "removed");
        assertThat(statesAfter(0)).containsExactly(State.VALID);
    }

    @Test
    void reportsTheExpiryOfTheCa() throws Exception {
        assertThat(issue(null, null).capped()).isFalse();
        now.advance(Duration.ofDays(3_600));
        assertThat(issue(null, null).capped()).isTrue();
        now.advance(Duration.ofDays(100));
        assertThatThrownBy(() -> issue(null, null)).hasMessageContaining("CA expired");
    }

    @Test
    void limitsTheNumberOfUnexpiredCertificates() throws Exception {
        issue(Duration.ofDays(1), null);
        IssuedCertificate model = all().get(0).certificate();
        for (int i = 1; i < ExternalIssuer.UNEXPIRED_MAX; i++) {
            commit(List.of(new SystemTxn.Change(
                    IssuedCertificate.RECORDS + i, model.recordChange().value())));
        }

        assertThatThrownBy(() -> issue(null, null)).hasMessageContaining("the limit is 1000");
        now.advance(Duration.ofDays(2));
        assertThat(issue(null, null).chain()).hasSize(2);
    }
}
