package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.run.Cell;
import io.quorlite.faults.run.Result;
import io.quorlite.faults.run.Run;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Short end-to-end runs of the harness. The fault matrix covers the other cells. */
@Hunt // the gate runs the quick fault matrix instead
@RealTime
@SafetyVerdict
class FaultRunsTest {
    private static final int SECONDS = 12;

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "register, kill-leader, 1",
        "register, bandwidth, 2" // the log was compacted up to each installed snapshot, so another one was needed
    })
    void upholdsGuaranteesUnderFaults(String workload, String nemesis, long seed) throws Exception {
        Cell cell = Cell.of(workload, nemesis, 3, SECONDS, seed);

        Result result = Run.of(cell, Launcher.path(), folder);

        assertThat(result.kind())
                .as(() -> result.line() + "\n" + String.join("\n", result.explanations()))
                .isEqualTo(Verdict.Kind.VALID);
        assertThat(result.ok()).as("calls that were answered").isGreaterThan(100);
        assertThat(result.faults()).as("faults").isPositive();
    }
}
