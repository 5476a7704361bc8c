package io.quorlite.server.internal.hrana;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

@Hunt
class HranaParserTest {
    private static final String VALID = """
    {"baton":"b","unknown":[{"a":1}],"requests":[{"type":"store_sql","sql_id":1,"sql":"x"},{"type":"describe","sql_id":1},
    {"type":"execute","stmt":{"sql":"SELECT ?, ?3, :a","want_rows":false,"args":[{"type":"integer","value":"1"},{"type":"float","value":1.5},
    {"type":"blob","base64":"AA=="}],"named_args":[{"name":"a","value":{"type":"null"}}]}},
    {"type":"batch","batch":{"steps":[{"stmt":{"sql_id":1}},{"stmt":{"sql":"x"},"condition":{"type":"and",
    "conds":[{"type":"not","cond":{"type":"ok","step":0}},{"type":"is_autocommit"}]}}]}},{"type":"close"}]}""";

    private static final List<String> ODD = List.of(
            "null",
            "[]",
            "{}",
            "true",
            "-1",
            "1e999",
            "99999999999999999999",
            "\"\"",
            "\"\\ud800\"",
            "\"\\u12\"",
            "\"?0 ?99999999999\"",
            "");

    @Test
    void mutatedRequestIsParsedOrRejectedCleanly() {
        List<String> tokens = Pattern.compile("\"[^\"]*\"|[\\w.]+|\\S")
                .matcher(VALID)
                .results()
                .map(MatchResult::group)
                .toList();
        Random random = new Random(Seeds.first());
        Set<String> outcomes = new HashSet<>();
        for (int i = 0; i < Effort.of(200_000); i++) {
            List<String> mutated = new ArrayList<>(tokens);
            for (int changes = random.nextInt(3); changes >= 0; changes--) {
                List<String> source = random.nextBoolean() ? ODD : tokens;
                mutated.set(random.nextInt(mutated.size()), source.get(random.nextInt(source.size())));
            }
            byte[] body = String.join("", mutated).getBytes(UTF_8);
            switch (random.nextInt(8)) {
                case 0 -> body[random.nextInt(body.length)] = (byte) random.nextInt();
                case 1 -> body = Arrays.copyOf(body, random.nextInt(body.length));
                default -> {}
            }
            outcomes.add(outcome(body));
        }
        assertThat(outcomes).containsExactlyInAnyOrder("accepted", "INVALID_REQUEST", "ARGS_INVALID");
    }

    @Test
    void limitsNestingOfConditionsAndOfUnknownFields() {
        String deepCondition =
                "{\"type\":\"not\",\"cond\":".repeat(100_000) + "{\"type\":\"is_autocommit\"}" + "}".repeat(100_000);
        for (String body : List.of(
                VALID.replace("{\"type\":\"is_autocommit\"}", deepCondition),
                VALID.replace("{\"a\":1}", "[".repeat(300) + "]".repeat(300)))) {
            assertThatThrownBy(() -> HranaParser.parse(body.getBytes(UTF_8), HranaRequest.Form.PIPELINE))
                    .hasMessageContaining("Nesting limit 255");
        }
    }

    private static String outcome(byte[] body) {
        try {
            for (HranaRequest.Operation operation :
                    HranaParser.parse(body, HranaRequest.Form.PIPELINE).operations()) {
                if (operation instanceof HranaRequest.Execute statement) {
                    var unused = SqlParameters.bind(
                            new SqlText(String.valueOf(statement.sql().text()), "SELECT", false), statement);
                }
            }
            return "accepted";
        } catch (HranaException e) {
            return e.code();
        } catch (RuntimeException e) {
            throw new AssertionError("unexpected exception for " + new String(body, UTF_8), e);
        }
    }
}
