package io.quorlite.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ProgressLinesTest {
    private static String transfer(OutputForm form, boolean terminal) {
        StringWriter out = new StringWriter();
        new ProgressLines(form, new PrintWriter(out), terminal).transferring("snapshot", "copying data", 300, 900);
        return out.toString();
    }

    @Test
    void terminalGetsABarThatDoesNotWrap() {
        assertThat(transfer(OutputForm.TABLE, true))
                .startsWith("\r\u001b[K\u001b[?7l")
                .containsPattern("copying data \\[[█#]{6}[░-]{12}] 300 B / 900 B")
                .endsWith("\u001b[?7h");
    }

    @Test
    void pipeGetsAPlainLine() {
        assertThat(transfer(OutputForm.TABLE, false))
                .isEqualTo(Terminal.inProgress() + "copying data 33 %  300 B / 900 B\n");
    }

    @Test
    void jsonKeepsItsReleasedFieldsOnATerminal() {
        assertThat(transfer(OutputForm.JSON, true))
                .isEqualTo("{\"type\":\"progress\",\"phase\":\"snapshot\",\"done\":\"300\",\"total\":\"900\"}\n");
    }

    @Test
    void completedStepKeepsItsReleasedFields() {
        StringWriter out = new StringWriter();
        new ProgressLines(OutputForm.JSON, new PrintWriter(out)).done("backup made", "backup created", "revision 7");

        assertThat(out).hasToString("{\"type\":\"done\",\"phase\":\"backup made\",\"text\":\"revision 7\"}\n");
    }

    @Test
    void quietPrintsNothing() {
        assertThat(transfer(OutputForm.QUIET, true)).isEmpty();
    }
}
