package io.quorlite.node.internal.data.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.data.backup.BackupState.Failure;
import io.quorlite.node.internal.data.backup.BackupState.Made;
import io.quorlite.node.internal.data.backup.BackupTiming.AgeTracker;
import io.quorlite.node.internal.data.backup.BackupTiming.Elapsed;
import io.quorlite.node.internal.data.backup.BackupTiming.Priority;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a scheduled backup is due and which member takes it. */
class BackupTimingTest {
    private static final Duration EVERY = Duration.ofHours(12);
    private static final List<String> MEMBERS = List.of("a", "b", "c");

    private static BackupState state(@Nullable String last, @Nullable String failed) {
        return new BackupState(
                last == null ? null : new Made(last, last, "/b.db", 1, 1, 0, 1),
                failed == null ? null : new Failure(failed, failed, "no room", 1, 0),
                null);
    }

    /**
     * The members are a (the leader), b and c. Columns: the member that took the last backup, the member whose attempt
     * failed, and the expected priorities.
     */
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "-, -, LAST FIRST FIRST",
                "b, -, LAST FIRST NEXT",
                "c, -, LAST NEXT FIRST",
                "a, -, LAST FIRST FIRST",
                "removed, -, LAST FIRST FIRST",
                "b, b, LAST NEXT FIRST",
                "c, b, LAST NEXT FIRST",
            })
    void prefersFollowerThatTookLastBackup(@Nullable String last, @Nullable String failed, String places) {
        BackupState state = state(last, failed);

        String found = MEMBERS.stream()
                .map(self -> BackupTiming.priority(self, "a", MEMBERS, state).name())
                .collect(Collectors.joining(" "));

        assertThat(found).isEqualTo(places);
    }

    @Test
    void singleNodeClusterTakesItsOwnBackup() {
        assertThat(BackupTiming.priority("a", "a", List.of("a"), state("a", "a")))
                .isEqualTo(Priority.FIRST);
    }

    /**
     * Columns, in minutes: time since this node's start, the last success, the last failure and another member's claim;
     * then the priority and the expected time until due.
     */
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "0, -, -, -, FIRST, 10", // the cluster's first backup
                "10, -, -, -, FIRST, 0",
                "10, -, -, -, NEXT, 5",
                "10, -, -, -, LAST, 10",
                "1000, 700, -, -, FIRST, 20",
                "1000, 720, -, -, FIRST, 0",
                "3, 700, -, -, FIRST, 20", // a restart changes nothing
                "3, 5000, -, -, FIRST, 7", // all nodes were down for days
                "1000, 5000, 0, -, FIRST, 1",
                "1000, 5000, 1, -, FIRST, 0",
                "1000, 5000, -, 0, FIRST, 120", // another member is taking the backup
                "1000, 5000, -, 120, FIRST, 0", // another member's claim has timed out
            })
    void computesTimeUntilNextBackup(
            long start,
            @Nullable Long success,
            @Nullable Long failure,
            @Nullable Long others,
            Priority place,
            long left) {
        Elapsed times = new Elapsed(Duration.ofMinutes(start), minutes(success), minutes(failure), minutes(others));

        Duration found = BackupTiming.timeUntilDue(EVERY, times, failure == null ? 0 : 1, place);

        assertThat(Math.max(0, found.toMinutes())).isEqualTo(left);
    }

    private static @Nullable Duration minutes(@Nullable Long minutes) {
        return minutes == null ? null : Duration.ofMinutes(minutes);
    }

    @Test
    void retriesWithCappedExponentialBackoff() {
        assertThat(List.of(1, 2, 3, 6, 7, 1_000_000))
                .extracting(
                        failures -> BackupTiming.retryBackoff(EVERY, failures).toMinutes())
                .containsExactly(1L, 2L, 4L, 32L, 60L, 60L);
    }

    /**
     * Only the first observation uses the writer's clock, and only for a time in the past. Later changes count as
     * having just happened.
     */
    @Test
    void usesWritersClockOnlyForFirstObservation() {
        AgeTracker past = new AgeTracker();
        assertThat(past.age("one", 1_000, 61_000, 0)).hasSeconds(60);
        assertThat(past.age("one", 1_000, 99_000_000, 5_000_000_000L)).hasSeconds(65);
        assertThat(past.age("two", 1_000, 99_000_000, 6_000_000_000L)).hasSeconds(0);
        assertThat(past.age(null, 0, 99_000_000, 7_000_000_000L)).isNull();
        AgeTracker future = new AgeTracker();
        assertThat(future.age("one", 99_000_000, 1_000, 0)).hasSeconds(0);
    }
}
