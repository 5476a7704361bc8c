package io.quorlite.benchmarks.servers;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates disk writes and syncs from strace output. Each page dirtied since its file's last sync counts once, however
 * often it was written. The kernel's {@code write_bytes} in {@code /proc/PID/io} is not used because it counts whole
 * folios, which may have hundreds of pages of which only one changed. Not thread-safe.
 */
final class DiskWork {
    /**
     * The system calls that strace must trace for {@link #add}. Writes to mapped memory are not traced; none of the
     * servers stores data that way.
     */
    static final String CALLS = "write,pwrite64,fsync,fdatasync";

    private static final long PAGE_BYTES = 4096;

    /**
     * Matches a traced call. The groups are the call, the file path and, for writes, the length and the optional
     * offset.
     */
    private static final Pattern CALL = Pattern.compile(
            "\\b(write|pwrite64|fsync|fdatasync)\\(\\d+<(/[^>]*)>(?:, .*?, (\\d+)(?:, (\\d+))?)?[ )].*");

    private final Map<String, Set<Long>> dirty = new HashMap<>();
    private final Map<String, Long> ends = new HashMap<>();
    private long syncs;
    private long pages;

    void add(String line) {
        Matcher call = CALL.matcher(line);
        if (!call.find()) {
            return;
        }
        String file = call.group(2);
        if (call.group(1).endsWith("sync")) {
            syncs++;
            Set<Long> written = dirty.remove(file);
            pages += written == null ? 0 : written.size();
        } else if (call.group(3) != null) {
            write(file, Long.parseLong(call.group(3)), call.group(4));
        }
    }

    private void write(String file, long length, String place) {
        long start = place == null ? ends.getOrDefault(file, 0L) : Long.parseLong(place);
        Set<Long> written = dirty.computeIfAbsent(file, name -> new HashSet<>());
        for (long page = start / PAGE_BYTES; page * PAGE_BYTES < start + length; page++) {
            written.add(page);
        }
        if (place == null) {
            ends.put(file, start + length);
        }
    }

    long syncs() {
        return syncs;
    }

    /** Returns the bytes written, including unsynced pages, which the kernel writes back later. */
    long bytes() {
        return PAGE_BYTES
                * (pages + dirty.values().stream().mapToLong(Set::size).sum());
    }
}
