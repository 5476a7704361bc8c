package io.quorlite.node.internal.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileOwnershipTest {
    private static final int SERVICE = 4711;

    @TempDir
    Path temp;

    @BeforeEach
    void requireRoot() {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file away");
    }

    private Path file(String name) throws IOException {
        Path file = temp.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.createFile(file);
    }

    private static Object owner(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid");
    }

    @Test
    void givesAwayNoFileThatALinkLeadsTo() throws IOException {
        Path own = file("data/pki/node.key");
        Path behindSymbolicLink = file("etc/shadow");
        Path behindHardLink = file("secret");
        Files.createSymbolicLink(temp.resolve("data/pki/etc"), temp.resolve("etc"));
        Files.createSymbolicLink(temp.resolve("data/pki/shadow"), behindSymbolicLink);
        Files.createLink(temp.resolve("data/pki/secret"), behindHardLink);

        FileOwnership.transferTo(SERVICE, SERVICE, temp.resolve("data"));

        assertThat(owner(own)).isEqualTo(SERVICE);
        assertThat(Files.getAttribute(own, "unix:gid")).isEqualTo(SERVICE);
        assertThat(owner(temp.resolve("data"))).isEqualTo(SERVICE);
        assertThat(owner(temp.resolve("etc"))).isEqualTo(0);
        assertThat(owner(behindSymbolicLink)).isEqualTo(0);
        assertThat(owner(behindHardLink)).isEqualTo(0);
    }

    @Test
    void leavesBackupsAndTheOperatorsFilesAlone() throws IOException {
        Path own = file("data/pki/node.key");
        Path backup = file("data/backups/monday.db");
        Path notes = file("data/notes.txt");
        Files.setAttribute(temp.resolve("data"), "unix:uid", SERVICE);

        FileOwnership.returnToOwner(new DataFolder(temp.resolve("data")));

        assertThat(owner(own)).isEqualTo(SERVICE);
        assertThat(owner(backup)).isEqualTo(0);
        assertThat(owner(notes)).isEqualTo(0);
    }
}
