package io.quorlite.etcd.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.HashResult;
import org.junit.jupiter.api.Test;

class ReportedHashesTest {
    private final ReportedHashes hashes = new ReportedHashes();

    @Test
    void compactRevisionKeepsItsEarlierHashAndCompactRevision() {
        var unused = hashes.report(0, new HashResult(11, 4, 2, 4));

        assertThat(hashes.report(4, new HashResult(22, 4, 4, 6))).isEqualTo(new HashResult(11, 4, 2, 6));
    }

    @Test
    void currentAndUncompactedRevisionsAreNeverServedFromCache() {
        var unused = hashes.report(4, new HashResult(11, 4, 0, 4));

        assertThat(hashes.report(4, new HashResult(22, 4, 3, 4)).hash()).isEqualTo(22);
        assertThat(hashes.report(0, new HashResult(33, 4, 4, 4)).hash()).isEqualTo(33);
    }

    @Test
    void evictsOldestRevision() {
        for (int revision = 1; revision <= ReportedHashes.CACHED_MAX + 1; revision++) {
            var unused = hashes.report(revision, new HashResult(11, revision, 0, 100));
        }

        assertThat(hashes.report(1, new HashResult(22, 1, 1, 100)).hash()).isEqualTo(22);
        assertThat(hashes.report(2, new HashResult(22, 2, 2, 100)).hash()).isEqualTo(11);
    }
}
