package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the changes that fully revoke a member. */
class RevocationsTest {
    private static final int CERTIFICATES = 200;

    private final TestClock now = new TestClock();
    private final MemoryRecords records = new MemoryRecords();
    private final Revocations revocations = new Revocations(records, now);

    /** Records an admin certificate whose key is stored in member {@code keptBy}'s directory. */
    private void issued(String serial, long keptBy, long notAfterSeconds) {
        IssuedCertificate certificate = new IssuedCertificate(
                serial, "admin", "admin", null, LeafIdentity.hex(keptBy), "sha256:00", 1, notAfterSeconds, null);
        records.commit(new SystemTxn(List.of(), List.of(certificate.recordChange())))
                .join();
    }

    private void commit(List<Change> changes) {
        for (int from = 0; from < changes.size(); from += SystemTxn.CHANGES_MAX) {
            int to = Math.min(changes.size(), from + SystemTxn.CHANGES_MAX);
            records.commit(new SystemTxn(List.of(), changes.subList(from, to))).join();
        }
    }

    private boolean isRevoked(String serial) {
        return records.get(DenyList.RECORDS + serial).isPresent();
    }

    @Test
    void revokesAllCertificatesOfMemberBeyondOneTransaction() {
        long later = now.instant().getEpochSecond() + 1_000;
        for (int i = 0; i < CERTIFICATES; i++) {
            issued("a" + i, 3, later);
        }
        issued("b1", 2, later);
        issued("c1", 3, now.instant().getEpochSecond() - 1_000);

        commit(revocations.pendingRevocations(Set.of(3L), "it was removed"));

        for (int i = 0; i < CERTIFICATES; i++) {
            assertThat(isRevoked("a" + i)).as("certificate " + i).isTrue();
        }
        assertThat(isRevoked("b1")).as("that of another member").isFalse();
        assertThat(isRevoked("c1")).as("one that has ended").isFalse();
        assertThat(revocations.revokedSince(3)).hasValue(now.instant().getEpochSecond());
        assertThat(revocations.pendingRevocations(Set.of(3L), "again")).isEmpty();
    }
}
