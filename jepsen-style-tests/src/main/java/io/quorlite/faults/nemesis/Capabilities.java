package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.Commands;
import io.quorlite.faults.cluster.LoopDisk;
import io.quorlite.faults.cluster.WallClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The kinds of fault injection that this machine supports, determined by probing. Thread-safe after construction. */
public final class Capabilities {
    /** A capability that a fault may require. */
    public enum Need {
        /** The ability to give each node its own file system, which can simulate a power loss. */
        DISKS,
        /** The ability to give each node its own adjustable wall clock. */
        CLOCKS,
        /** The ability to inject errors and delays into a node's system calls. */
        SYSCALLS
    }

    private final Map<Need, String> missing = new EnumMap<>(Need.class);

    private Capabilities() {}

    /** Tests which kinds of fault injection work on this machine, using temporary files below {@code scratch}. */
    public static Capabilities probe(Path scratch) throws InterruptedException {
        Capabilities found = new Capabilities();
        found.note(Need.DISKS, disks(scratch));
        found.note(Need.CLOCKS, clocks(scratch));
        found.note(
                Need.SYSCALLS,
                Commands.succeeds("strace", "-f", "-o", "/dev/null", "-e", "trace=fsync", "true")
                        ? null
                        : "strace is not installed, or is not permitted to trace processes");
        return found;
    }

    /** Returns the reason why a capability is unavailable, or null if it is available. */
    public @Nullable String missing(Need need) {
        return missing.get(need);
    }

    private void note(Need need, @Nullable String problem) {
        if (problem != null) {
            missing.put(need, problem);
        }
    }

    private static @Nullable String clocks(Path scratch) throws InterruptedException {
        try {
            return WallClock.problem(WallClock.compile(scratch.resolve("probe-clock")));
        } catch (IOException e) {
            return "cannot build or load the library that fakes the wall clock (needs Debian's package gcc): "
                    + e.getMessage();
        }
    }

    private static @Nullable String disks(Path scratch) throws InterruptedException {
        Path mount = scratch.resolve("probe");
        try (LoopDisk disk = new LoopDisk(scratch.resolve("probe.img"), mount, 16L << 20)) {
            Path file = disk.path().resolve("unsynced");
            Files.writeString(file, "this unsynced file must not survive the simulated power loss");
            disk.powerOff();
            disk.powerOn();
            return Files.exists(file) ? "a simulated power loss does not discard unsynced data on this machine" : null;
        } catch (IOException e) {
            return "cannot loop-mount a file system and simulate a power loss on it: " + e.getMessage();
        }
    }
}
