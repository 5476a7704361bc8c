package io.quorlite.agent.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.node.internal.data.backup.format.TestPacking;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.testing.Full;
import io.quorlite.testing.s3.FaultyRelay;
import io.quorlite.testing.s3.S3Server;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code backup list} and {@code backup prune} on backups in SeaweedFS, some of which are damaged. */
@Full
@Timeout(120)
class S3BackupCommandsTest {
    @TempDir
    Path folder;

    private final S3Server server = S3Server.shared();
    private final String location = server.newLocation();
    private String out = "";
    private String err = "";

    S3BackupCommandsTest() throws IOException {}

    private int run(String endpoint, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--data-dir", folder.resolve("no-node").toString()));
        all.addAll(server.options(endpoint));
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        int exitCode = CommandLines.execute(
                Map.of(),
                parser -> parser.setOut(new PrintWriter(output)).setErr(new PrintWriter(errors)),
                all.toArray(String[]::new));
        out = output.toString();
        err = errors.toString();
        return exitCode;
    }

    private BackupTarget target() {
        return BackupTargets.open(
                location,
                new S3Settings(
                        URI.create(server.endpoint()),
                        null,
                        null,
                        null,
                        null,
                        server.credentialsFile(),
                        null,
                        Map.of("HOME", folder.toString()),
                        null));
    }

    @Test
    void listsFromHeadersAndPrunesAroundTruncatedAndAlteredObjects() throws Exception {
        try (BackupTarget target = target();
                FaultyRelay relay = server.relay()) {
            List<String> names = uploadFiveBackups(target);
            byte[] altered = Files.readAllBytes(folder.resolve(names.get(3)));
            altered[altered.length / 2] ^= 1;
            target.put(names.get(3), Files.write(folder.resolve("altered"), altered));
            target.put(names.get(4), Files.write(folder.resolve("truncated"), Arrays.copyOf(altered, 2_000)));
            target.put("notes.txt", Files.writeString(folder.resolve("notes"), "not a backup"));
            target.put("copied-by-hand.db", folder.resolve("plain1"));

            assertThat(run(relay.endpoint(), "backup", "list", location)).isEqualTo(ErrorKind.CORRUPTION.number());
            assertThat(out)
                    .contains(names)
                    .contains(
                            names.get(4) + " cannot be used: the file is truncated", "copied-by-hand.db  uncompressed")
                    .doesNotContain("notes.txt");
            assertThat(relay.downloadedBytes())
                    .as("less than one of the backups")
                    .isLessThan(altered.length);

            assertThat(run(server.endpoint(), "backup", "prune", location, "--keep", "2", "--dry-run"))
                    .isZero();
            assertThat(out).contains(location + "/" + names.get(0), "would delete 1 of 4 backups");
            assertThat(target.list("")).hasSize(7);

            assertThat(run(server.endpoint(), "backup", "prune", location, "--keep", "1", "--all"))
                    .isZero();
            assertThat(err)
                    .contains("skipped " + location + "/" + names.get(3), "skipped " + location + "/" + names.get(4));
            assertThat(target.list(""))
                    .extracting(StoredObject::name)
                    .containsExactly("copied-by-hand.db", "notes.txt", names.get(2), names.get(3), names.get(4));
        }
    }

    /** Uploads scheduled backups of more than 100 kB each, and returns their names, oldest first. */
    private List<String> uploadFiveBackups(BackupTarget target) throws Exception {
        List<String> names = new ArrayList<>();
        byte[] noise = new byte[100_000];
        new Random(1).nextBytes(noise);
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("store")))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            String cluster = LeafIdentity.hex(store.status().clusterId()).substring(0, 8);
            for (int day = 1; day <= 5; day++) {
                Bytes value = Bytes.utf8(day == 1 ? Base64.getEncoder().encodeToString(noise) : "value");
                store.put(Op.Put.of(Bytes.utf8("key" + day), value)).get(30, TimeUnit.SECONDS);
                store.backup(folder.resolve("plain" + day));
                String name = "scheduled-" + cluster + "-2030010" + day + "-000000.db.zst";
                TestPacking.write(folder.resolve("plain" + day), folder.resolve(name), new Packing(true, null, null));
                target.put(name, folder.resolve(name));
                names.add(name);
            }
        }
        return names;
    }

    @Test
    void anEmptyPrefixIsNoErrorButAMissingBucketIs() {
        assertThat(run(server.endpoint(), "backup", "list", location + "/")).isZero();
        assertThat(out).isEqualTo("there are no backups in " + location + "\n");

        assertThat(run(server.endpoint(), "backup", "prune", "s3://missing", "--keep", "1"))
                .isEqualTo(2);
        assertThat(err).contains("NoSuchBucket", "create the bucket");
    }

    @Test
    void aConfiguredDirectoryThatIsMissingIsAnError() throws IOException {
        Path missing = folder.resolve("share");
        Files.writeString(
                Files.createDirectory(folder.resolve("no-node")).resolve("config.yaml"),
                "backup.directory: " + missing);

        assertThat(run(server.endpoint(), "backup", "list")).isEqualTo(2);
        assertThat(err).contains(missing + " does not exist");
        assertThat(run(server.endpoint(), "backup", "prune", "--keep", "1")).isEqualTo(2);
        assertThat(missing).doesNotExist();
    }
}
