package io.quorlite.replication;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a required write failed because the file system is full. The member stops, as after any failed write.
 * After a restart it serves reads and deletions, and accepts all writes once there is free space.
 */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * Lower-case message fragments that indicate a full disk: the English OS messages for no space and an exceeded user
     * quota, and the SQLite driver's codes for a full disk and for a WAL index that cannot grow.
     */
    private static final List<String> MESSAGE_FRAGMENTS =
            List.of("no space left on device", "disk quota exceeded", "[sqlite_full]", "[sqlite_ioerr_shmsize]");

    public DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns whether {@code failure} or one of its causes indicates a full disk, by its type or message. */
    public static boolean isBehind(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DiskFullException || indicatesFullDisk(cause.getMessage())) {
                return true;
            }
        }
        return false;
    }

    private static boolean indicatesFullDisk(@Nullable String message) {
        return message != null && MESSAGE_FRAGMENTS.stream().anyMatch(message.toLowerCase(Locale.ROOT)::contains);
    }
}
