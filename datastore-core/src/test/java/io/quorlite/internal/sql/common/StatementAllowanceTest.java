package io.quorlite.internal.sql.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.SqlValue;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.sqlite.SQLiteErrorCode;

class StatementAllowanceTest {
    private static final int MIB = 1 << 20;
    private static final SqliteError TOO_BIG = new SqliteError(SQLiteErrorCode.SQLITE_TOOBIG.code, SqliteError.TOO_BIG);
    private static final SqliteError LONG_PATTERN =
            new SqliteError(SQLiteErrorCode.SQLITE_ERROR.code, SqliteError.LONG_PATTERN);

    private final ValueMemory memory = new ValueMemory(640 * MIB, 0);

    private StatementAllowance allowance(int values, int matches, int openCursors) {
        return new StatementAllowance(memory, new StatementDemand(values, matches, 0), List.of(), openCursors);
    }

    private StatementAllowance exhaustMemory() throws SqlFailure {
        memory.reserve(128 * MIB, () -> false);
        StatementAllowance largest = allowance(16, 0, 0);
        while (largest.raise(TOO_BIG)) {
            largest.reserve(() -> false);
        }
        assertThat(largest.valueBytes()).isEqualTo(32 * MIB);
        return largest;
    }

    @Test
    void onlyLargeStatementsDependOnTheSharedMemory() throws SqlFailure {
        StatementAllowance largest = exhaustMemory();
        StatementAllowance other = allowance(16, 0, 0);
        other.reserve(() -> false);

        assertThat(other.raise(TOO_BIG)).isTrue();
        assertThatThrownBy(() -> other.reserve(() -> false)).hasMessageContaining("shared limit of 671088640 bytes");
        assertThatThrownBy(() -> other.reserve(() -> true)).hasMessageContaining("cancelled");
        largest.close();
        other.reserve(() -> false);
    }

    @Test
    void cursorsOfOneConnectionShareTheUnreservedMemory() throws SqlFailure {
        exhaustMemory();
        long unreserved = 0;
        for (int cursors = 0; cursors < 10; cursors++) {
            StatementAllowance cursor = allowance(1, 0, cursors);
            cursor.reserve(() -> false);
            unreserved += cursor.valueBytes();
        }

        assertThat(unreserved).isLessThan(16 * MIB);
        assertThatThrownBy(() -> allowance(1, 0, 99).reserve(() -> false)).isInstanceOf(SqlFailure.class);
    }

    @Test
    void firstLimitAdmitsTheLargestParameter() {
        List<SqlValue> parameters = List.of(new SqlValue.Text("a".repeat(MIB)));

        assertThat(new StatementAllowance(memory, new StatementDemand(16, 0, 0), parameters, 0).valueBytes())
                .isGreaterThan(MIB);
    }

    @Test
    void patternLimitFallsWithTheValueLimitAndTheNumberOfMatches() {
        assertThat(allowance(1, 0, 0).patternBytes()).isEqualTo(50_000);
        assertThat(allowance(1, 8, 0).patternBytes()).isEqualTo(256);
        StatementAllowance one = allowance(1, 1, 0);
        assertThat(one.patternBytes()).isEqualTo(2048);
        assertThat(one.raise(TOO_BIG)).isTrue();
        assertThat(one.patternBytes()).isEqualTo(256);
    }

    @Test
    void longPatternCausesOneRerun() {
        StatementAllowance allowance = allowance(1, 1, 0);

        assertThat(allowance.raise(LONG_PATTERN)).isTrue();
        assertThat(allowance.replacesPatterns()).isTrue();
        assertThat(allowance.raise(LONG_PATTERN)).isFalse();
    }
}
