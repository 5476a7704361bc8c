package io.quorlite.agent.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Full
@RealTime
class RecoverCommandTest {
    @Test
    void surveyAdvisesNoSalvageForIntactDataThatItCannotOpen(@TempDir Path folder) throws IOException {
        MemberStore.open(DatastoreConfig.builder(folder).name("n1").build()).close();
        // the command cannot open the lock file, as on a read-only file system
        Files.delete(folder.resolve("lock"));
        Files.createDirectory(folder.resolve("lock"));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);

        int exitCode = CommandLines.execute(
                Map.of(), parser -> parser.setOut(writer).setErr(writer), "recover", "--data-dir", folder.toString());

        assertThat(exitCode).as(output::toString).isZero();
        assertThat(output.toString()).doesNotContain("salvage", "corrupt").contains("cannot be read", "lock");
    }
}
