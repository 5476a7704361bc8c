package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.SingleJdk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the generated parts of the manual with the code. With {@code -Ddocs.update=true}, rewrites them first. */
@SingleJdk
class ReferencePagesTest {
    private static final Path DOCS = Path.of("..", "docs", "reference");
    private static final String BEGIN =
            "<!-- BEGIN settings: generated from Key by ReferencePagesTest. Do not edit: see CONTRIBUTING.md. -->";
    private static final String END = "<!-- END settings -->";
    private static final String REGENERATE = "./mvnw -B -q -pl node-agent -am package -Dtest=ReferencePagesTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Ddocs.update=true";

    @Test
    void cliReferenceMatchesCommands() throws IOException {
        assertUpToDate(DOCS.resolve("cli-reference.md"), CliReference.page());
    }

    @Test
    void settingsTableMatchesKeys() throws IOException, ReflectiveOperationException {
        Path page = DOCS.resolve("configuration.md");
        String text = Files.readString(page);
        assertThat(text).as("the markers in %s", page).containsSubsequence(BEGIN, END);
        String before = text.substring(0, text.indexOf(BEGIN));
        String after = text.substring(text.indexOf(END));

        assertUpToDate(page, before + BEGIN + "\n\n" + SettingsReference.table() + "\n\n" + after);
    }

    @Test
    void escapesMarkupInTextButOnlyPipesInCode() {
        List<String> cells = List.of(Markdown.code("<a|b>*"), Markdown.text("<a|b> log.* _c_ NO_COLOR"));

        assertThat(Markdown.table(List.of("A", "B"), List.of(cells)))
                .endsWith("\n| `<a\\|b>*` | \\<a\\|b> log.\\* \\_c\\_ NO_COLOR |");
    }

    private static void assertUpToDate(Path page, String generated) throws IOException {
        if (Boolean.getBoolean("docs.update")) {
            Files.writeString(page, generated);
        }
        assertThat(Files.readAllLines(page))
                .withFailMessage("docs/%s differs from the code. Regenerate it: %s", page.getFileName(), REGENERATE)
                .isEqualTo(generated.lines().toList());
    }
}
