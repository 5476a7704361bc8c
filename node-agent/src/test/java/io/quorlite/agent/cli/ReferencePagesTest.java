package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.help.ReferencePage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares the generated parts of the manual with the code. With {@code -Ddocs.update=true}, rewrites them first. */
class ReferencePagesTest {
    private static final Path DOCS = Path.of("..", "docs", "reference");
    private static final String BEGIN =
            "<!-- BEGIN settings: generated from SettingKey by ReferencePagesTest. Do not edit: see CONTRIBUTING.md. -->";
    private static final String END = "<!-- END settings -->";
    private static final String REGENERATE = "./mvnw -B -q -pl node-agent -am package -Dtest=ReferencePagesTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Ddocs.update=true";

    @Test
    void cliReferenceIsTheOutputOfDocs() throws IOException {
        StringWriter out = new StringWriter();

        int exitCode = CommandLines.execute(
                Map.of("NODE_AGENT_OUTPUT", "wide"), parser -> parser.setOut(new PrintWriter(out)), "docs");

        assertThat(exitCode).isZero();
        assertUpToDate(DOCS.resolve("cli-reference.md"), out.toString());
    }

    @Test
    void settingsTableMatchesKeys() throws IOException {
        Path page = DOCS.resolve("configuration.md");
        String text = Files.readString(page);
        assertThat(text).as("the markers in %s", page).containsSubsequence(BEGIN, END);
        String before = text.substring(0, text.indexOf(BEGIN));
        String after = text.substring(text.indexOf(END));

        assertUpToDate(page, before + BEGIN + "\n\n" + ReferencePage.settings() + "\n\n" + after);
    }

    @Test
    void escapesMarkupInTextButOnlyPipesInCode() {
        assertThat(ReferencePage.of(CommandLines.create(Map.of()).getCommandSpec()))
                .contains("| `on\\|off` |", "else \\~/.local/share", "or \\* for all", "the NO_COLOR environment");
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
