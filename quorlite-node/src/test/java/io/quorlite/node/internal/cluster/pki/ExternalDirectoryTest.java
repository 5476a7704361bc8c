package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalDirectoryTest {
    private final TestPki pki = new TestPki();

    @TempDir
    Path folder;

    private ExternalDirectory directory;

    @BeforeEach
    void choosePath() {
        directory = new ExternalDirectory(folder.resolve("etc/api"), CertificateRole.CLIENT);
    }

    private Credentials write() throws IOException {
        Credentials credentials = pki.client();
        directory.stage(credentials.key());
        directory.commit(credentials.chain(), List.of(credentials.chain().get(1)));
        return credentials;
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void createsThreeFilesWithAPrivateKey() throws IOException {
        Credentials written = write();

        assertThat(directory.path().toFile().list()).containsExactlyInAnyOrder("ca.crt", "client.crt", "client.key");
        assertThat(mode(directory.path())).isEqualTo("rwx------");
        assertThat(mode(directory.keyFile())).isEqualTo("rw-------");
        assertThat(directory.certificate()).contains(written.certificate());
        assertThat(ExternalDirectory.roleIn(directory.path())).contains(CertificateRole.CLIENT);
    }

    @Test
    void replacedKeyKeepsItsMode() throws IOException {
        write();
        Files.setPosixFilePermissions(directory.keyFile(), PosixFilePermissions.fromString("r--r-----"));

        Credentials renewed = write();

        assertThat(directory.keyFile()).hasContent(Pem.of(renewed.key()));
        assertThat(mode(directory.keyFile())).isEqualTo("r--r-----");
    }

    @Test
    void failedRequestLeavesTheDirectoryAsItWas() throws IOException {
        directory.stage(pki.client().key());
        directory.abandon();
        assertThat(directory.path()).doesNotExist();

        Credentials written = write();
        ExternalDirectory again = new ExternalDirectory(directory.path(), CertificateRole.CLIENT);
        again.stage(pki.client().key());
        assertThat(again.isComplete()).isFalse();
        again.requireDedicated();
        again.abandon();

        assertThat(again.isComplete()).isTrue();
        assertThat(again.keyFile()).hasContent(Pem.of(written.key()));
    }

    @Test
    void rejectsOtherFilesAndLinks() throws IOException {
        write();
        assertThatThrownBy(new ExternalDirectory(directory.path(), CertificateRole.ADMIN)::requireDedicated)
                .hasMessageContaining("contains client.crt");

        Files.delete(directory.caFile());
        Files.createSymbolicLink(directory.caFile(), Files.writeString(folder.resolve("other"), ""));
        assertThatThrownBy(directory::requireDedicated).hasMessageContaining("contains ca.crt");
    }
}
