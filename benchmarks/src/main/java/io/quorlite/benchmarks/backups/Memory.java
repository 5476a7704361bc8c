package io.quorlite.benchmarks.backups;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A JVM's peak memory: its resident set, and its largest heap after a garbage collection according to
 * {@code gc-PID.log}.
 */
record Memory(long residentMegabytes, long heapMegabytes) {
    private static final Pattern PEAK = Pattern.compile("VmHWM:\\s+(\\d+) kB");
    private static final Pattern COLLECTION = Pattern.compile("->(\\d+)M\\(");

    static Memory of(long pid, Path logs) throws IOException {
        return new Memory(residentMegabytes(pid), heapMegabytes(pid, logs));
    }

    /** Returns the process's peak resident memory, or 0 if it has exited. */
    static long residentMegabytes(long pid) {
        try {
            Matcher peak = PEAK.matcher(Files.readString(Path.of("/proc/" + pid + "/status")));
            return peak.find() ? Long.parseLong(peak.group(1)) / 1024 : 0;
        } catch (IOException gone) {
            return 0;
        }
    }

    /** Returns the largest heap size after a collection, or 0 if no collection has run. */
    static long heapMegabytes(long pid, Path logs) throws IOException {
        try {
            return COLLECTION
                    .matcher(Files.readString(logs.resolve("gc-" + pid + ".log")))
                    .results()
                    .mapToLong(used -> Long.parseLong(used.group(1)))
                    .max()
                    .orElse(0);
        } catch (NoSuchFileException none) {
            return 0;
        }
    }

    @Override
    public String toString() {
        return residentMegabytes + " / " + heapMegabytes;
    }
}
