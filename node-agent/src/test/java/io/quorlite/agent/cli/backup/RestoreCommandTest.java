package io.quorlite.agent.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.agent.node.lifecycle.RestoredFolder;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.StoreContents;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.migration.backup.TestEncryption;
import io.quorlite.node.internal.data.restore.RestoreChanges;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.StagingFolders;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@RealTime
@SafetyVerdict
class RestoreCommandTest {
    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** One node's data is corrupt while its cluster still runs. Restoring a backup would be wrong in this case. */
    @Test
    void detectsRunningClusterEvenIfLocalDataIsUnreadable() throws Exception {
        Path backup = backup(folder.resolve("other"));
        Path node = Files.createDirectory(folder.resolve("node"));
        Files.writeString(node.resolve("VERSION"), "quorlite 1\n");
        Files.writeString(node.resolve("identity"), "damaged");
        Files.writeString(node.resolve("config.yaml"), "name: n1\n");
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Files.writeString(
                    node.resolve("peers"),
                    "{\"clusterId\":\"9d00112233445566\",\"others\":[{\"id\":\"0000000000000002\",\"name\":\"n2\","
                            + "\"peer\":\"127.0.0.1:" + other.getLocalPort() + "\",\"admin\":null}]}");

            assertThat(run("restore", backup.toString(), "--data-dir", node.toString()))
                    .as(err.toString())
                    .isEqualTo(ErrorKind.REFUSED_UNSAFE.number());
        }
        assertThat(err.toString()).contains("n2 at 127.0.0.1 is still running");
        assertThat(node.resolve("identity")).hasContent("damaged");
    }

    @Test
    void keepsSettingsAndOldDataAndNeverReusesRevisions() throws Exception {
        DataFolder node = new DataFolder(folder.resolve("node"));
        Path backup = backup(node.root());
        Files.writeString(node.config(), "name: n1\n");
        Files.createDirectory(node.root().resolve("config.d"));
        Files.writeString(node.root().resolve("config.d/log.yaml"), "log.level: debug\n");
        Files.createDirectory(folder.resolve("node.restoring")); // left by an interrupted attempt
        String identity = Files.readString(node.root().resolve("identity"));

        Path aside = RestoredFolder.of(node, Map.of()).make(member -> MemberStore.restore(backup, member), Map.of());

        assertThat(Objects.requireNonNull(aside).resolve("identity")).hasContent(identity);
        assertThat(node.config()).hasContent("name: n1");
        assertThat(node.root().resolve("config.d/log.yaml")).hasContent("log.level: debug");
        assertThat(folder.resolve("node.restoring")).doesNotExist();
        assertThat(run(
                        "restore",
                        "--dry-run",
                        backup.toString(),
                        "--data-dir",
                        node.root().toString()))
                .as(err.toString())
                .isZero();
        assertThat(out.toString()).containsPattern("start it at about revision \\d{10,}");
    }

    @Test
    @Full
    void confirmationNamesEncryptedFileNotDecryptedCopy() throws Exception {
        Path node = folder.resolve("node");
        Path backup = backup(node);
        Files.writeString(node.resolve("config.yaml"), "name: n1\n");
        Path passphrase = Files.writeString(folder.resolve("passphrase"), "correct horse battery staple\n");
        Path encrypted = folder.resolve("backup.db.enc");
        TestEncryption.encrypt(backup, encrypted, Passphrase.in(passphrase));

        run("restore", encrypted.toString(), "--passphrase-file", passphrase.toString(), "--data-dir", node.toString());

        assertThat(err.toString()).contains("aside and restore " + encrypted + "? Cannot ask for confirmation");
    }

    /** The tests of etcd-grpc-shim cover snapshots that a real etcd saved. */
    @Test
    void verifiesAndRestoresEtcdSnapshot() throws Exception {
        Path snapshot = folder.resolve("renamed");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("other")))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            try (FileChannel file = store.openEtcdSnapshot(ReadLevel.LINEARIZABLE)) {
                Files.copy(Channels.newInputStream(file), snapshot);
            }
        }
        DataFolder node = new DataFolder(folder.resolve("node"));
        String[] dryRun = {
            "restore",
            "--dry-run",
            snapshot.toString(),
            "--name",
            "n1",
            "--bump-revision",
            "1000",
            "--data-dir",
            node.root().toString()
        };

        assertThat(run("backup", "verify", snapshot.toString()))
                .as(err.toString())
                .isZero();
        assertThat(out.toString()).contains("revision 1, in etcd's format");
        assertThat(run(dryRun)).as(err.toString()).isZero();
        assertThat(out.toString()).contains("start it at about revision 1001.");
        MemberStore.restore(snapshot, DatastoreConfig.inDirectory(node.root()));
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(node.root()))) {
            assertThat(store.status().revision()).isGreaterThan(1_000_000_000);
        }

        byte[] content = Files.readAllBytes(snapshot);
        content[content.length / 2] ^= 1;
        Files.write(snapshot, content);
        assertThat(run("backup", "verify", snapshot.toString())).isEqualTo(ErrorKind.CORRUPTION.number());
        assertThat(err.toString()).contains("renamed cannot be used: the etcd snapshot is corrupt or truncated");
    }

    private Path backup(Path directory) throws Exception {
        Path backup = folder.resolve("backup.db");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(directory))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            store.backup(backup);
        }
        return backup;
    }

    private int run(String... arguments) {
        return CommandLines.execute(
                Map.of(), parser -> parser.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)), arguments);
    }

    /** A symbolic link stands in for a mount point, which needs privileges to create. Neither can be renamed. */
    @Test
    void restoresAndResetsInPlaceIfDirectoryCannotBeRenamed() throws Exception {
        Path disk = folder.resolve("disk");
        Files.createDirectories(disk.resolve("lost+found"));
        DataFolder node = new DataFolder(Files.createSymbolicLink(folder.resolve("node"), disk));
        Path backup = backup(node.root());
        Files.writeString(node.config(), "name: n1\n");
        String identity = Files.readString(disk.resolve("identity"));

        Path aside = RestoredFolder.of(node, Map.of()).make(member -> MemberStore.restore(backup, member), Map.of());

        assertThat(node.root()).isSymbolicLink();
        assertThat(aside).hasParentRaw(node.root());
        assertThat(Objects.requireNonNull(aside).resolve("identity")).hasContent(identity);
        assertThat(Files.readString(disk.resolve("identity"))).isNotEqualTo(identity);
        assertThat(StagingFolders.stagingFolder(node).root()).hasParentRaw(node.root());

        assertThat(run("reset", "--yes", "--data-dir", node.root().toString()))
                .as(err.toString())
                .isZero();
        try (Stream<Path> left = Files.list(disk)) {
            assertThat(left.map(path -> path.getFileName().toString().replaceAll("^old-.*", "old")))
                    .containsExactlyInAnyOrder("lost+found", "lock", "old", "old");
        }

        Path unrelated = Files.createFile(disk.resolve("unrelated"));
        assertThat(run("reset", "--yes", "--data-dir", node.root().toString())).isZero();
        assertThat(unrelated).as("a disk without a node is left alone").exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"out", "in"})
    void nextCommandFinishesInterruptedReplacement(String phase) throws Exception {
        Path aside = Files.createDirectory(folder.resolve("old-20300101-000000"));
        Path made = Files.createDirectory(folder.resolve(".restoring"));
        boolean out = phase.equals("out");
        Files.writeString(aside.resolve("a"), "old");
        Files.writeString((out ? folder : aside).resolve("b"), "old");
        Files.writeString((out ? made : folder).resolve("a"), "new");
        Files.writeString(made.resolve("b"), "new");
        Files.writeString(made.resolve("old-settings.yaml"), "");
        Files.writeString(folder.resolve(".moving"), phase + "\nold-20300101-000000\n.restoring\n");

        DirectoryStart.settle(new DataFolder(folder));

        for (String name : List.of("a", "b")) {
            assertThat(folder.resolve(name)).hasContent("new");
            assertThat(aside.resolve(name)).hasContent("old");
        }
        assertThat(made).doesNotExist();
        assertThat(folder.resolve(".moving")).doesNotExist();
    }

    @Test
    void dryRunListsDroppedDatabases() throws Exception {
        Path node = folder.resolve("node");
        Path backup = backup(node);
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(node))) {
            store.databases().dataSource("orders").getConnection().close();
        }
        Files.writeString(node.resolve("config.yaml"), "name: n1\n");

        assertThat(run("restore", "--dry-run", backup.toString(), "--data-dir", node.toString()))
                .as(err.toString())
                .isZero();

        assertThat(out.toString()).contains("SQL databases that are DROPPED: orders.");
    }

    @Test
    void listsChangesToAuthentication() {
        StoreContents open = new StoreContents(false, false, List.of(), List.of(), List.of("app"));
        StoreContents secured = new StoreContents(true, true, List.of("root"), List.of(), List.of());

        assertThat(String.join("\n", RestoreChanges.ofRunning(open, secured)))
                .contains(
                        "turned ON",
                        "Users that are added: root.",
                        "stay as they are, because the backup has none: app.");
        assertThat(String.join("\n", RestoreChanges.ofRunning(secured, open)))
                .contains("stays on")
                .doesNotContain("DROPPED");
        assertThat(String.join("\n", RestoreChanges.ofStopped(secured, open)))
                .contains("turned OFF", "Users that are DROPPED: root.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "init"})
    void refusesToStartOnEtcdDataDirectory(String command) throws Exception {
        Files.createFile(Files.createDirectories(folder.resolve("member/snap")).resolve("db"));

        assertThat(run(command, "--data-dir", folder.toString())).isEqualTo(ErrorKind.CONFLICT.number());

        assertThat(err.toString()).contains("is an etcd data directory", "etcdctl snapshot save");
        assertThat(folder.resolve("identity")).doesNotExist();
    }
}
