package io.quorlite.systemtests.packages;

import com.google.gson.Gson;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.testing.InconclusiveError;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A process that runs from an unpacked image, on the host's network. The root file system is read-only, the user has no
 * passwd entry, and memory is limited to {@link #MEMORY_BYTES}. Needs root. Not thread-safe.
 */
final class Container implements AutoCloseable {
    static final int USER = 54_321;
    static final long MEMORY_BYTES = 512L << 20;

    /** The mount point of the only writable directory. */
    static final String VOLUME = "/var/lib/etcd";

    private static final long SECONDS_MAX = 120;

    /** How the process is isolated. */
    enum Isolation {
        /** An OCI runtime, with namespaces and a cgroup that enforces the memory limit. */
        RUNC,
        /** A chroot, for hosts on which runc cannot run. A file states the memory limit, and nothing enforces it. */
        CHROOT
    }

    private static final String RUNC_CONFIG = """
            {"ociVersion": "1.0.2",
             "root": {"path": %s, "readonly": true},
             "process": {"args": %s, "env": %s, "cwd": %s, "user": {"uid": %d, "gid": %5$d}, "noNewPrivileges": true},
             "mounts": [
              {"destination": "/proc", "type": "proc", "source": "proc"},
              {"destination": "/dev", "type": "tmpfs", "source": "tmpfs", "options": ["mode=755"]},
              {"destination": "/sys", "type": "sysfs", "source": "sysfs", "options": ["ro"]},
              {"destination": "/sys/fs/cgroup", "type": "cgroup", "source": "cgroup", "options": ["ro"]},
              {"destination": "%s", "type": "bind", "source": %s, "options": ["bind"]}],
             "linux": {"namespaces": [{"type": "pid"}, {"type": "mount"}, {"type": "ipc"}],
              "resources": {"memory": {"limit": %d}}}}
            """;

    /** Takes the root, the volume and then the arguments of {@code env}. */
    private static final String CHROOT_SCRIPT = """
            set -e
            root=$1 volume=$2
            shift 2
            mount --bind "$root" "$root"
            mount -o remount,bind,ro "$root"
            mount --bind "$volume" "$root%s"
            mount --rbind /proc "$root/proc"
            mount --rbind /dev "$root/dev"
            mount -t tmpfs -o mode=755 tmpfs "$root/sys"
            mkdir -p "$root/sys/fs/cgroup"
            echo %d >"$root/sys/fs/cgroup/memory.max"
            exec env -i "$@"
            """.formatted(VOLUME, MEMORY_BYTES);

    private final Isolation isolation;
    private final Path bundle;
    private final Process process;

    /**
     * Starts {@code command}.
     *
     * @param volume the host's directory to mount at {@link #VOLUME}; the container's own files go beside it
     * @param variables environment variables, each as {@code NAME=value}, in addition to the image's
     */
    Container(Isolation isolation, UnpackedImage image, Path volume, List<String> variables, List<String> command)
            throws IOException {
        this.isolation = isolation;
        this.bundle = Files.createTempDirectory(volume.resolve("..").normalize(), "quorlite-test-");
        List<String> environment =
                Stream.concat(image.environment().stream(), variables.stream()).toList();
        List<String> line = new ArrayList<>();
        if (isolation == Isolation.RUNC) {
            Gson gson = new Gson();
            Files.writeString(
                    bundle.resolve("config.json"),
                    RUNC_CONFIG.formatted(
                            gson.toJson(image.root().toString()),
                            gson.toJson(command),
                            gson.toJson(environment),
                            gson.toJson(image.workingDirectory()),
                            USER,
                            VOLUME,
                            gson.toJson(volume.toString()),
                            MEMORY_BYTES));
            line.addAll(List.of("runc", "--root", state(), "run", "--bundle", bundle.toString(), id()));
        } else {
            line.addAll(List.of("unshare", "--mount", "sh", "-c", CHROOT_SCRIPT, "sh"));
            line.addAll(List.of(image.root().toString(), volume.toString()));
            line.addAll(environment);
            line.addAll(List.of("/usr/sbin/chroot", "--userspec=" + USER + ":" + USER));
            line.addAll(List.of(image.root().toString(), "sh", "-c", "cd \"$0\" && exec \"$@\""));
            line.add(image.workingDirectory());
            line.addAll(command);
        }
        this.process = new ProcessBuilder(line)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(bundle.resolve("output").toFile())
                .start();
    }

    private String id() {
        return String.valueOf(bundle.getFileName());
    }

    private String state() {
        return bundle.resolve("state").toString();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the standard output and standard error printed so far. */
    String output() throws IOException {
        return Files.readString(bundle.resolve("output"));
    }

    /** Returns the container's first process, which receives the signals of a container engine. */
    ProcessHandle firstProcess() {
        return isolation == Isolation.RUNC ? process.children().findFirst().orElseThrow() : process.toHandle();
    }

    /** Waits for the container to exit, and returns its exit code and its output. */
    CommandResult await() throws IOException, InterruptedException {
        if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new InconclusiveError("the container did not exit within " + SECONDS_MAX + " s:\n" + output());
        }
        return new CommandResult(process.exitValue(), output(), "");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (isolation == Isolation.RUNC && process.isAlive()) { // also deletes the cgroup
            RunningCommand.start(Path.of("runc"), bundle, Map.of(), "--root", state(), "delete", "--force", id())
                    .await(SECONDS_MAX);
        }
        process.destroyForcibly().waitFor(SECONDS_MAX, TimeUnit.SECONDS);
    }
}
