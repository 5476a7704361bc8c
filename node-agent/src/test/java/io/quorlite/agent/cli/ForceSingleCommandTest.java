package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code recover force-single} on a directory without a configuration file, such as that of the etcd command. */
@RealTime
class ForceSingleCommandTest {
    @Test
    void saysThatTheOperatorMustStartTheNode(@TempDir Path folder) throws IOException {
        MemberStore.open(DatastoreConfig.builder(folder).name("n1").build()).close();
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);

        int exitCode = CommandLines.execute(
                Map.of(),
                parser -> parser.setOut(writer).setErr(writer),
                "recover",
                "force-single",
                "--i-accept-data-loss",
                "--data-dir",
                folder.toString());

        assertThat(exitCode).as(output::toString).isZero();
        assertThat(output.toString()).contains("n1 is stopped. Start it with its usual command");
    }
}
