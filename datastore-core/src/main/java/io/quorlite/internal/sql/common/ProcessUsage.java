package io.quorlite.internal.sql.common;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads this process's memory and temporary file usage from Linux's {@code /proc}; the usage is 0 on other systems.
 * Used to limit SQL statements, because SQLite cannot report this usage: sqlite-jdbc is built without memory
 * statistics, and temporary files are unlinked as soon as they are open.
 */
public final class ProcessUsage {
    private static final Path PROC = Path.of("/proc");
    private static final ThreadLocal<Task> TASK = ThreadLocal.withInitial(ProcessUsage::findTask);

    /** The index of the minor fault count in {@code stat}, counted from the field after the thread's name. */
    private static final int MINOR_FAULTS_FIELD = 7;

    private ProcessUsage() {}

    /**
     * An operating system thread.
     *
     * @param directory its directory in {@code /proc}; null if there is none
     */
    record Task(@Nullable Path directory) {
        long writtenBytes() {
            return directory == null ? 0 : field(read(directory.resolve("io")), "wchar:");
        }

        /** Returns the thread's number of minor page faults, which grows as it touches new memory. */
        long pageFaults() {
            String stat = directory == null ? "" : read(directory.resolve("stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ", -1);
            return fields.length > MINOR_FAULTS_FIELD ? Long.parseLong(fields[MINOR_FAULTS_FIELD]) : 0;
        }
    }

    static Task currentTask() {
        return TASK.get();
    }

    private static Task findTask() {
        try {
            return new Task(PROC.resolve(Files.readSymbolicLink(PROC.resolve("thread-self"))));
        } catch (IOException | UnsupportedOperationException e) {
            return new Task(null);
        }
    }

    /** Returns the resident and swapped anonymous memory of this process, which includes the Java heap. */
    static long anonymousBytes() {
        String status = read(PROC.resolve("self/status"));
        return (field(status, "RssAnon:") + field(status, "VmSwap:")) << 10;
    }

    /** Returns the maximum number of open files, or the common default of 1,024 if the limit is unknown. */
    public static long descriptorsMax() {
        String limits = read(PROC.resolve("self/limits")).replace("unlimited", String.valueOf(Long.MAX_VALUE));
        long limit = field(limits, "Max open files");
        return limit == 0 ? 1_024 : limit;
    }

    /** Returns the size of all open temporary files of SQLite. Takes some microseconds for each file descriptor. */
    static long tempFileBytes() {
        long bytes = 0;
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(PROC.resolve("self/fd"))) {
            for (Path descriptor : descriptors) {
                bytes += tempFileBytes(descriptor);
            }
            return bytes;
        } catch (IOException | DirectoryIteratorException e) {
            return bytes;
        }
    }

    private static long tempFileBytes(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().contains("/etilqs_") ? Files.size(descriptor) : 0;
        } catch (IOException closed) {
            return 0;
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    private static long field(String text, String name) {
        int start = text.indexOf(name);
        return start < 0
                ? 0
                : Long.parseLong(text.substring(start + name.length()).trim().split("\\s", 2)[0]);
    }
}
