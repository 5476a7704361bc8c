package io.quorlite.faults.checkers.revisions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.HistoryFileReader;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/**
 * Checks a recorded run ({@code lock, partition-halves}, seed 6) in which a lease expired 11 ms before the end, and one
 * watch had not received the event.
 */
class LateLeaseTest {
    @Test
    void watchesNeedNotDeliverEventsAfterFinalReads() throws Exception {
        try (InputStream packed =
                        Objects.requireNonNull(LateLeaseTest.class.getResourceAsStream("lease-ends-late.jsonl.gz"));
                BufferedReader lines = new BufferedReader(new InputStreamReader(new GZIPInputStream(packed), UTF_8))) {
            Verdict verdict = new WatchRulesChecker().check(HistoryFileReader.read(lines));

            assertThat(verdict.kind()).as(verdict.toString()).isEqualTo(Verdict.Kind.VALID);
        }
    }
}
