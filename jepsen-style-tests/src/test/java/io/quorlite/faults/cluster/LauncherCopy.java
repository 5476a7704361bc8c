package io.quorlite.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies of this build's launcher in separate directories, which a node treats as different binaries. */
final class LauncherCopy {
    private LauncherCopy() {}

    /** Copies the launcher into a new directory, and returns the copy. */
    static Path create(AgentCluster cluster, String name) throws IOException {
        Path program = Files.createDirectories(cluster.folder().resolve(name));
        Files.createSymbolicLink(
                program.resolve("target"),
                Launcher.path().resolve("../../target").normalize());
        Files.createDirectory(program.resolve("bin"));
        return Files.copy(Launcher.path(), program.resolve("bin/node-agent"));
    }

    /** Edits the launcher so that its {@code run} command executes {@code script} instead of starting a node. */
    static Path replaceRunCommand(Path program, String script) throws IOException {
        String text = Files.readString(program);
        assertThat(text).contains("  run) jvm node");
        return Files.writeString(program, text.replace("  run) jvm node", "  run) " + script + " ;;\n  no) jvm node"));
    }
}
