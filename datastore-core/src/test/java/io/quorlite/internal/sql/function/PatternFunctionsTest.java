package io.quorlite.internal.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Effort;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the replacements with SQLite's own functions. */
@SafetyVerdict
class PatternFunctionsTest {
    /** Valid characters, NUL, lone and surplus continuation bytes, an overlong form, a surrogate and an overflow. */
    private static final List<String> UNUSUAL = Stream.of(
                    "c3a4 c384 e282ac f09f9880 efbfbd efbfbe 00 80 a4 c3 c3a4a4 c1a1 eda080 f8 fd80 ff ffbfbfbfbfbfbf"
                            .split(" ", -1))
            .map(hex -> new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1))
            .toList();

    private static final List<@Nullable Object> OTHER_TYPES =
            Arrays.asList(null, 1L, 1.5, "", "a", "%", "%".repeat(50_000), "%".repeat(50_001));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "like(?1, ?2)     | aaAb%%%_      | OFF",
                "like(?1, ?2)     | aaAb%%%_      | ON",
                "like(?1, ?2, ?3) | aaA%%_!       | OFF",
                "glob(?1, ?2)     | aaAb***?      | OFF",
                "glob(?1, ?2)     | abc*[[[]]]^-- | OFF"
            })
    void givesTheSameResultsAndErrorsAsSqlite(String call, String alphabet, String caseSensitive) throws SQLException {
        Random random = new Random(Seeds.first());
        try (Connection plain = open(caseSensitive);
                Connection replaced = open(caseSensitive);
                SqlFunctions functions = SqlFunctions.on(replaced, new DeterministicContext())) {
            functions.replacePatterns(replaced, Set.of(), true);
            Set<String> results = new HashSet<>();
            for (int i = 0; i < Effort.of(50_000); i++) {
                @Nullable Object[] values = {
                    value(random, alphabet, 8), value(random, alphabet, random.nextInt(6)), value(random, alphabet, 1)
                };
                String sql = "SELECT " + (i % 4 == 0 ? call : call.replaceAll("\\?\\d", "CAST($0 AS TEXT)"));
                String expected = result(plain, sql, values);
                assertThat(result(replaced, sql, values))
                        .as(() -> sql + " with " + Arrays.deepToString(values))
                        .isEqualTo(expected);
                results.add(expected);
            }
            assertThat(results).contains("0", "1", "null");
        }
    }

    private static Connection open(String caseSensitive) throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA case_sensitive_like = " + caseSensitive);
        }
        return connection;
    }

    private static @Nullable Object value(Random random, String alphabet, int lengthMax) {
        if (random.nextInt(30) == 0) {
            return OTHER_TYPES.get(random.nextInt(OTHER_TYPES.size()));
        }
        StringBuilder bytes = new StringBuilder();
        int unusualPercent = random.nextBoolean() ? 0 : 50;
        for (int left = lengthMax == 0 ? 0 : 1 + random.nextInt(lengthMax); left > 0; left--) {
            bytes.append(
                    random.nextInt(100) < unusualPercent
                            ? UNUSUAL.get(random.nextInt(UNUSUAL.size()))
                            : String.valueOf(alphabet.charAt(random.nextInt(alphabet.length()))));
        }
        return bytes.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String result(Connection connection, String sql, @Nullable Object[] values) {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            for (int i = 0; i < query.getParameterMetaData().getParameterCount(); i++) {
                query.setObject(i + 1, values[i]);
            }
            try (ResultSet row = query.executeQuery()) {
                return String.valueOf(row.getObject(1));
            }
        } catch (SQLException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
