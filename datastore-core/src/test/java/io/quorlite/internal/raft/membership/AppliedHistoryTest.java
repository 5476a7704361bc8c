package io.quorlite.internal.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppliedHistoryTest {
    /** The member is in term 5, and has applied entry 10 of term 3. */
    @ParameterizedTest
    @CsvSource({
        "5, 0, 0, true",
        "5, 9, 2, true",
        "5, 10, 3, true",
        "5, 11, 5, true",
        "4, 9, 4, true",
        "5, 9, 4, false",
        "6, 10, 6, false",
        "5, 11, 2, false"
    })
    void stopsOnlyIfCurrentLeaderContradictsAppliedEntry(
            long leaderTerm, long index, long term, boolean admitted, @TempDir Path directory) {
        List<Throwable> failures = new ArrayList<>();
        AppliedHistory history = new AppliedHistory(directory, () -> 5, failures::add);
        history.applying(10, 3);

        assertThat(history.admits(leaderTerm, index, term)).isEqualTo(admitted);
        assertThat(failures).hasSize(admitted ? 0 : 1);
    }
}
