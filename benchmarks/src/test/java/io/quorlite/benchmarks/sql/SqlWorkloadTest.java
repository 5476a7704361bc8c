package io.quorlite.benchmarks.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Unit;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqlWorkloadTest {
    @Test
    void goalsCompareWithASystemThatRunsTheWorkload() {
        assertThat(SqlWorkload.all())
                .allSatisfy(workload -> assertThat(workload.goals())
                        .singleElement()
                        .matches(goal -> workload.others().stream()
                                .anyMatch(other -> goal.text().endsWith(other.title()))));
        assertThat(SqlWorkload.all())
                .map(workload ->
                        workload.name() + ": " + workload.goals().get(0).text())
                .filteredOn(goal -> !goal.contains("80 % of"))
                .containsExactly(
                        "insert, 1 writer at the leader: ≥ 2.0 × dqlite",
                        "query after a write, 16 writers: ≥ 1.0 × dqlite",
                        "point read, stale, 1 client: ≥ 0.80 × dqlite",
                        "scan of 1,000 rows, 1 client: ≥ 0.60 × dqlite",
                        "functions on 10,000 rows, in the process: ≥ 0.83 × SQLite");
    }

    @Test
    void baselineGoalAllowsALossOfAFifth() {
        SqlRow row = new SqlRow("insert", Unit.PER_SECOND, List.of());
        row.add(SystemUnderTest.OURS, new Repetition(81, 1, 2, Double.NaN, Double.NaN, 0));
        row.add(SystemUnderTest.DQLITE, new Repetition(10, 1, 2, Double.NaN, Double.NaN, 0));

        assertThat(Goal.keeps(10, SystemUnderTest.DQLITE).verdict(row)).isEqualTo("≥ 80 % of 10.00 × dqlite: met");
        assertThat(Goal.keeps(10.2, SystemUnderTest.DQLITE).verdict(row)).endsWith("**missed**");
    }
}
