package io.quorlite.systemtests.packages;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * A disposable container with a copy of this host, booted by its own systemd, for installing packages and running
 * services. It has its own network, and keeps its changes in memory. Needs root. Not thread-safe.
 */
final class HostCopy implements AutoCloseable {
    /** The path inside the container of the folder that it shares with the host. */
    static final Path SHARED = Path.of("/tmp/shared");

    private static final Duration BOOT_MAX = Duration.ofSeconds(60);
    private static final long COMMAND_SECONDS_MAX = 300;

    private final Path folder;
    private final Path group;
    private final Process process;
    private final String first;

    /**
     * Boots the container.
     *
     * @throws TestAbortedException if this host does not support it
     */
    HostCopy(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        this.group = Files.createDirectory(processGroups()
                .resolve("quorlite-test-" + ProcessHandle.current().pid()));
        Path script = folder.resolve("boot");
        try (InputStream source = HostCopy.class.getResourceAsStream("boot")) {
            Files.copy(Objects.requireNonNull(source), script, StandardCopyOption.REPLACE_EXISTING);
        }
        String command = "echo $$ > " + group + "/cgroup.procs; exec unshare --mount --uts --ipc --net --cgroup --pid"
                + " --fork --kill-child bash " + script + " " + folder;
        this.process = new ProcessBuilder("bash", "-c", command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log().toFile())
                .start();
        try {
            Waiting.until("a first process", BOOT_MAX, () -> process.children().count() == 1 || !process.isAlive());
            this.first = process.children()
                    .findFirst()
                    .map(child -> String.valueOf(child.pid()))
                    .orElse("");
            Waiting.until("the copy to be booted", BOOT_MAX, () -> !process.isAlive() || isBooted());
        } catch (AssertionError | RuntimeException e) {
            close();
            throw e;
        }
        if (!process.isAlive()) {
            close();
            throw new TestAbortedException("this host cannot be copied and booted: " + Files.readString(log()));
        }
    }

    private static Path processGroups() throws IOException {
        if (!System.getProperty("user.name").equals("root") || Files.notExists(Path.of("/lib/systemd/systemd"))) {
            throw new TestAbortedException("a copy of this host needs root and systemd");
        }
        return Files.readAllLines(Path.of("/proc/mounts")).stream()
                .map(line -> line.split(" "))
                .filter(mount -> mount[2].equals("cgroup2"))
                .map(mount -> Path.of(mount[1]))
                .findFirst()
                .orElseThrow(() -> new TestAbortedException("a copy of this host needs a cgroup2 file system"));
    }

    private boolean isBooted() throws IOException, InterruptedException {
        return run("systemctl is-active sysinit.target").exitCode() == 0;
    }

    private Path log() {
        return folder.resolve("boot.log");
    }

    /** Runs a shell command as root in the container, and waits for it to exit. */
    CommandResult run(String line) throws IOException, InterruptedException {
        return RunningCommand.start(
                        Path.of("nsenter"),
                        folder,
                        Map.of("HOME", "/root", "DEBIAN_FRONTEND", "noninteractive"),
                        "--target=" + first,
                        "--mount",
                        "--uts",
                        "--ipc",
                        "--net",
                        "--pid",
                        "bash",
                        "-c",
                        line)
                .await(COMMAND_SECONDS_MAX);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        // killing the namespace's first process kills all others
        process.children().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        process.waitFor();
        Waiting.until("the end of all processes", BOOT_MAX, this::isGroupGone);
    }

    private boolean isGroupGone() throws IOException {
        if (Files.notExists(group)) {
            return true;
        }
        List<Path> groups;
        try (Stream<Path> found = Files.walk(group)) {
            groups = found.filter(Files::isDirectory)
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
        for (Path directory : groups) {
            Files.delete(directory);
        }
        return true;
    }
}
