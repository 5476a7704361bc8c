package io.quorlite.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.command.SqlRound;
import io.quorlite.sql.UndoneRounds.Given;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UndoneRoundsTest {
    /** The declared heap size of each test commit group. */
    private static final long BYTES = 50L << 20;

    @TempDir
    Path directory;

    private long diskBytes = Long.MAX_VALUE;

    private UndoneRounds filled(int count) {
        UndoneRounds rounds = new UndoneRounds(directory.resolve("undone"), () -> diskBytes);
        for (int i = 1; i <= count; i++) {
            rounds.add(given(i));
        }
        return rounds;
    }

    private static Given given(int index) {
        return new Given(new SqlRound(1, index, 2, 3, false, false, 4, List.of()), BYTES, index, 5);
    }

    private static List<Given> all(UndoneRounds rounds) throws IOException {
        List<Given> all = new ArrayList<>();
        for (List<Given> next = rounds.take(); !next.isEmpty(); next = rounds.take()) {
            all.addAll(next);
        }
        return all;
    }

    @Test
    void spilledGroupsAreReturnedInOrderAndLeaveNoFile() throws Exception {
        try (UndoneRounds rounds = filled(5)) {
            assertThat(rounds.bytes()).isEqualTo(5 * BYTES);
            assertThat(directory).isEmptyDirectory();
            assertThat(rounds.take()).containsExactly(given(1), given(2));
            rounds.add(given(6));
            assertThat(all(rounds)).containsExactly(given(3), given(4), given(5), given(6));
            rounds.add(given(7));
            assertThat(all(rounds)).containsExactly(given(7));
            assertThat(rounds.bytes()).isZero();
            assertThat(rounds.letGoIndex()).isZero();
        }
    }

    @Test
    void discardsBacklogWhenSpillLimitIsExceeded() throws Exception {
        diskBytes = 2 * BYTES;
        try (UndoneRounds rounds = filled(4)) {
            assertThat(rounds.letGoIndex()).isZero();
            rounds.add(given(5));
            assertThat(rounds.letGoIndex()).isEqualTo(5);
            rounds.add(given(6));
            assertThat(all(rounds)).containsExactly(given(6));
        }
    }

    @Test
    void discardCoversGroupsThatWereAlreadyTaken() throws Exception {
        try (UndoneRounds rounds = filled(1)) {
            assertThat(rounds.take()).hasSize(1);
            rounds.letGo();
            assertThat(rounds.letGoIndex()).isEqualTo(1);
        }
    }
}
