package io.quorlite.internal.storage.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * POSIX permissions, in {@code ls} notation. Windows has none, and its files inherit their directory's access list
 * instead. Stateless.
 */
public final class FileModes {
    /**
     * False on Windows, which also cannot sync a directory, or delete a file that is mapped or open through
     * {@code java.io}.
     */
    public static final boolean POSIX = File.separatorChar == '/';

    private FileModes() {}

    /** Returns the attributes with which a new file gets {@code permissions}. */
    public static FileAttribute<?>[] of(String permissions) {
        return POSIX
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    public static String get(Path file) throws IOException {
        return POSIX ? PosixFilePermissions.toString(Files.getPosixFilePermissions(file)) : "";
    }

    public static void set(Path file, String permissions) throws IOException {
        if (POSIX) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
        }
    }
}
