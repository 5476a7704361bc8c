package io.quorlite.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreRevisionTest {
    private static final Instant CREATED = Instant.parse("2027-03-01T00:00:00Z");
    private static final long BILLION = RestoreRevision.REVISIONS_SKIPPED;

    private static RestoreRevision after(long seconds) {
        return new RestoreRevision(CREATED.plusSeconds(seconds), 0);
    }

    /** The second value is the revision of a cluster that was itself restored just before its backup. */
    @ParameterizedTest
    @ValueSource(longs = {7, 183_200_000_000L})
    void laterRestoreStartsAboveWritesOfEarlierRestore(long backupRevision) {
        long first = after(100).ofNewCluster(backupRevision, CREATED, 0);
        long served = first + 60 * (RestoreRevision.REVISIONS_PER_SECOND - 1);

        assertThat(first).isGreaterThanOrEqualTo(backupRevision + BILLION);
        assertThat(after(160).ofNewCluster(backupRevision, CREATED, 0)).isGreaterThan(served);
        assertThat(after(160).ofRunningCluster(backupRevision, CREATED, 1)).isGreaterThan(served);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1970-01-01T00:00:00Z", "2099-01-01T00:00:00Z"})
    void wrongClockStillSkipsBillionRevisionsAndExceedsThoseSeen(String now) {
        RestoreRevision revision = new RestoreRevision(Instant.parse(now), 0);

        assertThat(revision.ofNewCluster(7, CREATED, 0)).isEqualTo(7 + BILLION);
        assertThat(revision.ofNewCluster(7, CREATED, BILLION + 100)).isEqualTo(7 + 2 * BILLION);
        assertThat(revision.ofRunningCluster(7, CREATED, 5 * BILLION)).isGreaterThan(5 * BILLION + (1 << 20));
    }

    @Test
    void bumpIsExactAndMustExceedRevisionsSeen() {
        RestoreRevision revision = new RestoreRevision(CREATED, 1_000);

        assertThat(revision.ofNewCluster(7, CREATED, 1_006)).isEqualTo(1_007);
        assertThatThrownBy(() -> revision.ofNewCluster(7, CREATED, 1_007))
                .hasMessageContaining("must be at least 1001");
        assertThatThrownBy(() -> new RestoreRevision(CREATED, Long.MAX_VALUE).ofNewCluster(7, CREATED, 0))
                .hasMessageContaining("out of range");
    }
}
