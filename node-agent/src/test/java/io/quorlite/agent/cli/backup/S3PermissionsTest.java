package io.quorlite.agent.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Location;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.data.backup.targets.TargetException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import io.quorlite.testing.s3.S3Server;
import io.quorlite.testing.s3.S3Server.RestrictedLocation;
import io.quorlite.testing.s3.WriteOnceRelay;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests credentials that are limited to a prefix, and a bucket that rejects overwrites. */
@Full
@Timeout(120)
class S3PermissionsTest {
    @TempDir
    Path folder;

    private final S3Server server = S3Server.shared();
    private String output = "";

    S3PermissionsTest() throws IOException {}

    private BackupTarget open(String location, String endpoint, Path credentials) {
        return BackupTargets.open(
                location,
                new S3Settings(
                        URI.create(endpoint),
                        null,
                        null,
                        null,
                        null,
                        credentials,
                        null,
                        Map.of("HOME", folder.toString()),
                        null));
    }

    private int run(RestrictedLocation as, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--data-dir", folder.resolve("no-node").toString()));
        all.addAll(as.options(server.endpoint()));
        StringWriter text = new StringWriter();
        int exitCode = CommandLines.execute(
                Map.of(),
                parser -> parser.setOut(new PrintWriter(text)).setErr(new PrintWriter(text)),
                all.toArray(String[]::new));
        output = text.toString();
        return exitCode;
    }

    private static void assertForbidden(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(TargetException.class).hasMessageContaining("403");
    }

    @Test
    void restrictedCredentialsReachOnlyTheKeysBelowTheirPrefix() throws IOException {
        RestrictedLocation own = server.newRestrictedLocation();
        String prefix = S3Location.parse(own.location()).key();
        Path file = Files.writeString(folder.resolve("file"), "content");
        try (BackupTarget bucket = open("s3://" + S3Server.BUCKET, server.endpoint(), own.credentialsFile())) {
            bucket.put(prefix + "/a/b", file);
            assertThat(bucket.readStart(prefix + "/a/b", 7)).asString().isEqualTo("content");
            assertThat(bucket.list(prefix + "/a/")).hasSize(1);
            assertThat(bucket.find(prefix + "/missing")).isEmpty();
            bucket.put(prefix + "/a/c", file);
            bucket.delete(List.of(prefix + "/a/b", prefix + "/a/c")); // the server rejects this as one request
            assertThat(bucket.list(prefix + "/a/")).isEmpty();

            assertForbidden(() -> bucket.find(prefix));
            assertForbidden(() -> bucket.find(prefix + "0/a"));
            assertForbidden(() -> bucket.put(prefix + "0/a", file));
            assertForbidden(() -> bucket.delete(List.of(prefix + "0/a")));
        }
    }

    @Test
    void writeOnceRelayRejectsOverwritesAndOptionallyDeletes() throws IOException {
        Path first = Files.writeString(folder.resolve("first"), "first");
        Path second = Files.writeString(folder.resolve("second"), "second");
        Path large = Files.write(folder.resolve("large"), new byte[20 << 20]);
        try (WriteOnceRelay relay = server.writeOnceRelay();
                BackupTarget target = open(server.newLocation(), relay.endpoint(), server.credentialsFile())) {
            target.put("a", first);
            target.put("b c", large);
            assertForbidden(() -> target.put("a", second));
            assertForbidden(() -> target.put("b c", large));
            assertThat(target.readStart("a", 9)).asString().isEqualTo("first");
            assertThat(relay.rejected()).hasSize(2);

            relay.rejectDeletes(true);
            assertForbidden(() -> target.delete(List.of("a")));
            assertForbidden(() -> target.delete(List.of("a", "b c")));
            assertThat(target.list("")).hasSize(2);

            relay.rejectDeletes(false);
            target.delete(List.of("a", "b c"));
            target.put("a", second);
            assertThat(target.list("")).hasSize(1);
        }
    }

    @Test
    void readsBackupsWithCredentialsThatAreLimitedToTheirPrefix() throws IOException {
        RestrictedLocation own = server.newRestrictedLocation();
        Directories.unzip(BackupCatalog.class, "release-0.3.zip", folder);
        Path continuous = folder.resolve("continuous");
        try (BackupTarget target = open(own.location(), server.endpoint(), own.credentialsFile());
                Stream<Path> files = Files.walk(continuous)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                target.put(continuous.relativize(file).toString(), file);
            }
            target.put("one.db.zst", folder.resolve("compressed.db.zst"));
        }
        String passphrase = "--passphrase-file=" + folder.resolve("passphrase");

        assertThat(run(own, "backup", "verify", own.location(), passphrase))
                .as(() -> output)
                .isZero();
        assertThat(output).contains("revision 6");
        assertThat(run(own, "backup", "verify", own.location() + "/one.db.zst"))
                .as(() -> output)
                .isZero();
        assertThat(output).contains("revision 4");
        assertThat(run(own, "backup", "verify", own.location() + "/missing.db")).isEqualTo(ErrorKind.USAGE.number());

        RestrictedLocation reader = new RestrictedLocation(own.location(), server.getOnlyCredentialsFile());
        assertThat(run(reader, "backup", "verify", own.location() + "/one.db.zst"))
                .as(() -> output)
                .isZero();
        assertThat(run(reader, "backup", "list", own.location())).isEqualTo(ErrorKind.TOKEN.number());

        RestrictedLocation other = server.newRestrictedLocation();
        assertThat(run(other, "backup", "verify", own.location(), passphrase)).isEqualTo(ErrorKind.TOKEN.number());
        assertThat(run(other, "restore", own.location() + "/one.db.zst")).isEqualTo(ErrorKind.TOKEN.number());
        assertThat(output).contains("cannot read " + own.location() + "/one.db.zst: ", "403");
        assertThat(run(other, "restore", other.location())).isEqualTo(ErrorKind.TOKEN.number());
        assertThat(output).contains("403", "There is no continuous backup under that prefix either");

        Files.writeString(
                own.credentialsFile(), Files.readString(own.credentialsFile()).replace(S3Server.SECRET_KEY, "wrong"));
        assertThat(run(own, "backup", "verify", own.location(), passphrase)).isEqualTo(ErrorKind.TOKEN.number());
        assertThat(output).contains("check the access key and the secret key");
    }
}
