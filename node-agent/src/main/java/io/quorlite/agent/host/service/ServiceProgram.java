package io.quorlite.agent.host.service;

import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The installation of {@code node-agent} that a systemd or OpenRC service starts.
 *
 * @param launcher the path of the {@code node-agent} launcher script
 * @param javaHome the JDK to set as {@code JAVA_HOME}; null if the service finds the right JDK without it
 * @param prepared whether the installation bundles its own Java runtime and AOT cache, so that the service need not
 *     build a cache
 */
public record ServiceProgram(Path launcher, @Nullable Path javaHome, boolean prepared) {
    /**
     * The {@code PATH} that the init system gives to services. It is used to check whether the service will find
     * {@code java}, because the installing user's {@code PATH} may differ.
     */
    private static final List<String> PATH =
            List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

    /** The symlink that the OS package points at the launcher script of the newest installed version. */
    static final Path PACKAGED = Path.of("/usr/bin/node-agent");

    /** Returns the installation that this process runs from. */
    public static ServiceProgram ofThisProcess() throws IOException {
        Path launcher = Path.of(System.getProperty("node.agent.launcher", PACKAGED.toString()));
        Path home = Path.of(System.getProperty("java.home"));
        boolean prepared = folder(launcher)
                .filter(folder -> home.equals(folder.resolve("runtime")))
                .isPresent();
        boolean packaged =
                launcher.startsWith("/usr/lib") && Files.exists(PACKAGED) && Files.isSameFile(launcher, PACKAGED);
        return new ServiceProgram(packaged ? PACKAGED : launcher, prepared || isOnPath(home) ? null : home, prepared);
    }

    /** Returns a copy with another launcher path, such as a symlink to the newest version. */
    public ServiceProgram named(Path launcher) {
        return new ServiceProgram(launcher.toAbsolutePath().normalize(), javaHome, prepared);
    }

    private static boolean isOnPath(Path home) throws IOException {
        for (String directory : PATH) {
            Path java = Path.of(directory, "java");
            if (Files.isExecutable(java)) {
                return Files.isSameFile(home.resolve("bin").resolve("java"), java);
            }
        }
        return false;
    }

    /**
     * Returns a directory that the service needs but that would not survive a reboot, because it is under {@code /tmp}
     * or {@code /run}; empty if there is none. Checks the installation directory, the JDK and the data directory.
     */
    public Optional<Path> volatilePath(DataFolder folder) {
        return Stream.concat(folders().stream(), Stream.of(folder.root()))
                .filter(path -> path.startsWith("/tmp") || path.startsWith("/run"))
                .findFirst();
    }

    /**
     * Returns the directories that the service must be able to read: the installation directory and, if
     * {@code javaHome} is set, the JDK.
     */
    List<Path> folders() {
        List<Path> folders = new ArrayList<>();
        folder(launcher).ifPresent(folders::add);
        if (javaHome != null) {
            folders.add(javaHome);
        }
        return folders;
    }

    /** Returns the installation directory, which is the parent of the launcher's {@code bin} directory. */
    private static Optional<Path> folder(Path launcher) {
        return Optional.ofNullable(launcher.getParent()).map(Path::getParent);
    }
}
