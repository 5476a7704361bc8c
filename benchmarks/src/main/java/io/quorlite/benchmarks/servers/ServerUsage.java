package io.quorlite.benchmarks.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The CPU time, memory use and reads of a running server, as {@code /proc} reports them at the time of each call. */
public record ServerUsage(long pid) {
    /** Linux counts a process's time in hundredths of a second. */
    private static final long MICROS_PER_TICK = 10_000;

    /** The value to write to {@code clear_refs} to reset the peak resident memory; see proc(5). */
    private static final String RESET_PEAK = "5";

    /** Returns the user and system CPU time in microseconds, with a resolution of 10 ms. */
    public long cpuMicros() {
        String stat = read("stat");
        // The second field is the program's name in parentheses and may contain spaces, so count the fields after it.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
    }

    /** Returns the current resident memory in bytes. */
    public long residentBytes() {
        return statusKilobytes("VmRSS:") * 1024;
    }

    /** Returns the resident memory in bytes without mapped files, whose pages the kernel can evict. */
    public long anonymousBytes() {
        return statusKilobytes("RssAnon:") * 1024;
    }

    /** Returns the peak resident memory in bytes since the start or the last {@link #resetPeak}. */
    public long peakBytes() {
        return statusKilobytes("VmHWM:") * 1024;
    }

    /** Returns the bytes that system calls have read since the start, from any file or socket. Omits mapped files. */
    public long readBytes() {
        return number("io", "rchar:");
    }

    /** Returns the bytes that were read from a disk since the start, because the page cache lacked them. */
    public long diskReadBytes() {
        return number("io", "read_bytes:");
    }

    public void resetPeak() {
        try {
            Files.writeString(Path.of("/proc/" + pid() + "/clear_refs"), RESET_PEAK);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot reset a server's peak memory in /proc; if the server has exited, see its log", e);
        }
    }

    private long statusKilobytes(String field) {
        return number("status", field);
    }

    private long number(String file, String field) {
        return read(file)
                .lines()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElse(0);
    }

    private String read(String file) {
        try {
            return Files.readString(Path.of("/proc/" + pid() + "/" + file));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read a server's statistics from /proc; if the server has exited, see its log", e);
        }
    }
}
