package io.quorlite.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the example in the documentation matches a test that really runs. */
class DocumentedExampleTest {
    @ParameterizedTest
    @ValueSource(strings = {"../../docs/guides/test-kit.md", "src/main/java/io/quorlite/testkit/package-info.java"})
    void documentedExampleMatchesGreetingsTest(String page) throws IOException {
        String shown = Files.readString(Path.of(page)).replaceAll("(?m)^ \\* ?", "");
        String source = Files.readString(Path.of("src/test/java/io/quorlite/testkit/GreetingsTest.java"));

        assertThat(shown).contains(source.substring(source.indexOf("class GreetingsTest")));
    }
}
