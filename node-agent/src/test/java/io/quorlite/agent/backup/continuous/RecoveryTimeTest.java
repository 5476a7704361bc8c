package io.quorlite.agent.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.error.AgentException;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryTimeTest {
    private static final Instant NOW = Instant.parse("2027-01-05T15:00:00Z");

    private static Instant parse(String text) {
        return RecoveryTime.parse(text, NOW, ZoneId.of("Europe/Berlin"));
    }

    @ParameterizedTest
    @CsvSource({
        "2027-01-05 14:31, 2027-01-05T13:31:00Z",
        "2027-01-05 14:31:20 utc, 2027-01-05T14:31:20Z",
        "2027-01-05T14:31:20.5Z, 2027-01-05T14:31:20.500Z",
        "2027-01-05 09:31 -0500, 2027-01-05T14:31:00Z",
        "2026-10-25 02:30+01:00, 2026-10-25T01:30:00Z",
        "-10m, 2027-01-05T14:50:00Z",
        "-1h30m, 2027-01-05T13:30:00Z"
    })
    void parsesAbsoluteAndRelativeTimes(String text, Instant expected) {
        assertThat(parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "2027-01-05 16:01, in the future",
        "2026-10-25 02:30, occurs twice",
        "2026-03-29 02:30, does not occur",
        "2026-02-30 10:00, not a valid time",
        "2027-01-05, expected a time",
        "14:31, expected a time",
        "10m, expected a time",
        "-10, needs a unit",
        "-99999999w, before 1970",
        "-1M, not a duration"
    })
    void rejectsAmbiguousAndImpossibleTimes(String text, String problem) {
        assertThatThrownBy(() -> parse(text)).isInstanceOf(AgentException.class).hasMessageContaining(problem);
    }

    @Test
    void parsesItsOwnOutput() {
        for (long millis : new long[] {1_700_000_000_000L, 1_700_000_000_007L}) {
            assertThat(parse(RecoveryTime.format(millis))).isEqualTo(Instant.ofEpochMilli(millis));
        }
    }
}
