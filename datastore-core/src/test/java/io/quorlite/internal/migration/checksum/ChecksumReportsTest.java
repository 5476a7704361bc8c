package io.quorlite.internal.migration.checksum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecksumReportsTest {
    @ParameterizedTest(name = "{0} of {1} voters, complete: {2}")
    @CsvSource({
        "7, 1, true, 7",
        "7, 1, false,",
        "7 8, 1, true,",
        "7 7, 3, false, 7",
        "7 8, 3, false,",
        "8 7 7, 3, true, 7",
        "7 8 9, 3, true,",
        "7 8 copy, 3, true,",
        "7 copy, 3, false,",
        "7 copy copy, 3, true, 7",
        "7 7 8, 5, false,",
        "7 7 7, 5, false, 7"
    })
    void singleReplicaWinsOnlyIfThereIsNoOther(String checksums, int voters, boolean complete, @Nullable Long winner) {
        List<SystemRecord> records = new ArrayList<>();
        for (String each : checksums.split(" ", -1)) {
            SystemTxn.Change report = ChecksumReports.report(
                            26, -1L - records.size(), each.equals("copy") ? null : Long.valueOf(each))
                    .changes()
                    .get(0);
            records.add(new SystemRecord(report.name(), Objects.requireNonNull(report.value()), 1));
        }

        assertThat(ChecksumReports.decode(records).winner(voters, complete)).isEqualTo(winner);
        assertThat(records).map(ChecksumReports::databaseOf).containsOnly(26L);
    }
}
