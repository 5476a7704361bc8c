package io.quorlite.testing.gate;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ShardsTest {
    /** The tests of a shard that one of the lists omits would silently not run. */
    @Test
    void gateAndWorkflowListEveryShardThatHasTests() throws IOException {
        List<String> withTests = words(".ci/shards", "\\) shard=(\\w+)");

        assertThat(withTests).hasSizeGreaterThan(1);
        assertThat(words(".ci/shards", "(?m)^shards=\\((.*)\\)")).hasSameElementsAs(withTests);
        assertThat(words(".github/workflows/ci.yml", "job: .*\\|\\| '\\[\"(.*)\"]'"))
                .hasSameElementsAs(withTests);
    }

    /** Returns the words in the first group of each match. */
    private static List<String> words(String file, String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .flatMap(match -> Pattern.compile("\\W+").splitAsStream(match.group(1)))
                .toList();
    }
}
