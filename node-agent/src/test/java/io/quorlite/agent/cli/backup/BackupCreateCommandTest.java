package io.quorlite.agent.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.node.QuorliteNode;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Full
@Timeout(180)
class BackupCreateCommandTest {
    private static final String WITH_CA = "and the cluster's CA";

    @TempDir
    Path data;

    @TempDir
    Path files;

    private String create(String name, String... options) {
        List<String> line =
                new ArrayList<>(List.of("backup", "create", "--file=" + files.resolve(name), "--data-dir=" + data));
        line.addAll(List.of(options));
        StringWriter out = new StringWriter();
        PrintWriter both = new PrintWriter(out);
        int exitCode =
                CommandLines.execute(Map.of(), parser -> parser.setOut(both).setErr(both), line.toArray(String[]::new));
        assertThat(exitCode).as(out.toString()).isZero();
        return out.toString();
    }

    @Test
    void settingAddsTheCaOnlyToABackupWithTheNodesPassphrase() throws Exception {
        Path passphrase = Files.writeString(files.resolve("passphrase"), "correct horse battery staple\n");
        Path other = Files.writeString(files.resolve("other"), "the passphrase of another team\n");
        List<Integer> ports = FreePorts.draw(2);
        try (QuorliteNode node = QuorliteNode.builder(data)
                .set("listen.peer", "127.0.0.1:" + ports.get(0))
                .set("listen.admin", "127.0.0.1:" + ports.get(1))
                .set("backup.passphraseFile", passphrase.toString())
                .set("backup.includeCa", "true")
                .init()
                .start()) {
            node.awaitReady(Duration.ofSeconds(60));
            Polling.await(
                    "the stored settings",
                    () -> SharedSettings.lastKnown(new DataFolder(data))
                            .text(SettingKey.BACKUP_INCLUDE_CA)
                            .equals("true"));

            assertThat(create("own.db.enc")).contains(WITH_CA);
            assertThat(create("plain.db", "--no-encrypt")).doesNotContain(WITH_CA);
            assertThat(create("other.db.enc", "--passphrase-file=" + other)).doesNotContain(WITH_CA);
        }
    }
}
