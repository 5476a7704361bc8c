package io.quorlite.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits a program and its children to the memory and CPU of a small host. It uses cgroups if it can create them, and
 * otherwise pins the program to one CPU. Close it after the program has exited.
 */
final class ResourceLimits implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final int PERIOD_MICROS = 100_000;

    private final String name = "quorlite-" + ProcessHandle.current().pid();
    private final List<Path> groups = new ArrayList<>();
    private boolean limited = true;

    /**
     * Creates the limits.
     *
     * @param cpuPercent the CPU quota, in percent of one processor
     */
    ResourceLimits(int megabytes, int cpuPercent) throws IOException {
        String bytes = Long.toString((long) megabytes << 20);
        String micros = Integer.toString(PERIOD_MICROS / 100 * cpuPercent);
        boolean unified = Files.exists(ROOT.resolve("cgroup.controllers"));
        limit(ROOT.resolve(unified ? "" : "memory"), unified ? "memory.max" : "memory.limit_in_bytes", bytes);
        limit(
                ROOT.resolve(unified ? "" : "cpu"),
                unified ? "cpu.max" : "cpu.cfs_quota_us",
                unified ? micros + " " + PERIOD_MICROS : micros);
    }

    private void limit(Path parent, String file, String value) throws IOException {
        Path group = parent.resolve(name);
        try {
            if (!groups.contains(group)) {
                Files.createDirectory(group);
                groups.add(group);
            }
            Files.writeString(group.resolve(file), value);
        } catch (IOException e) {
            System.out.println("no control group limits this test: " + e);
            limited = false;
        }
    }

    /**
     * Writes a wrapper script into {@code folder} that runs {@code program} within the limits, and returns its path.
     */
    Path wrap(Path program, Path folder) throws IOException {
        StringBuilder script = new StringBuilder("#!/bin/sh\n");
        groups.forEach(group -> script.append("echo $$ >").append(group).append("/cgroup.procs\n"));
        script.append("exec ")
                .append(limited ? "'" : "taskset -c 0 '")
                .append(program)
                .append("' \"$@\"\n");
        Path held = folder.resolve("small-host");
        Files.writeString(held, script);
        return Files.setPosixFilePermissions(held, PosixFilePermissions.fromString("rwx------"));
    }

    @Override
    public void close() throws IOException {
        for (Path group : groups) {
            Files.deleteIfExists(group);
        }
    }
}
