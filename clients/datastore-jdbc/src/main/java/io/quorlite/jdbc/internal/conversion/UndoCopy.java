package io.quorlite.jdbc.internal.conversion;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A copy of the database from before a conversion, in a new directory that only its owner can read. The file is named
 * after the database, so that an undo can reject the copy of another database.
 */
public final class UndoCopy {
    /** A writer of the database's committed content to a new SQLite file. */
    public interface Source {
        void exportTo(Path file) throws IOException;
    }

    private final Path directory;
    private final String database;

    private UndoCopy(Path directory, String database) {
        this.directory = directory;
        this.database = database;
    }

    /** Returns the file name of a database's copy. */
    public static String fileName(String database) {
        return database + ".db";
    }

    /**
     * Saves the copy. The caller holds the write lock, so the copy has every write that precedes the conversion.
     *
     * @param sql the caller's transaction, which is kept from reaching its idle limit meanwhile
     */
    static UndoCopy save(Queries sql, String database, Path parent, Source source) throws SQLException, IOException {
        String time = Instant.now().toString().replaceAll("[-:]|\\.\\d+", "");
        UndoCopy copy = new UndoCopy(
                Files.createTempDirectory(parent.toAbsolutePath().normalize(), "undo-dates-" + time + "-"), database);
        FutureTask<Void> export = new FutureTask<>(() -> {
            copy.write(source);
            return null;
        });
        Thread thread = new Thread(export, "quorlite-undo-copy");
        thread.setDaemon(true);
        thread.start();
        try {
            await(export, sql);
            return copy;
        } catch (SQLException | IOException | RuntimeException e) {
            export.cancel(true);
            copy.discard(e);
            throw e;
        }
    }

    /** Throws unless {@link #save} can create its directory in {@code parent}. */
    static void requireWritable(Path parent) throws IOException {
        Files.delete(Files.createTempDirectory(parent.toAbsolutePath().normalize(), "undo-dates-"));
    }

    private static void await(FutureTask<Void> export, Queries sql) throws SQLException, IOException {
        while (true) {
            try {
                export.get(1, TimeUnit.SECONDS);
                return;
            } catch (TimeoutException e) {
                var unused = sql.count("SELECT 1");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw RowPages.interrupted();
            } catch (ExecutionException e) {
                Throwable cause = e.getCause() == null ? e : e.getCause();
                throw new IOException(cause.getMessage(), cause);
            }
        }
    }

    private void write(Source source) throws IOException {
        Path partial = directory.resolve("partial");
        source.exportTo(partial);
        boolean posix = partial.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (posix) {
            Files.setPosixFilePermissions(partial, PosixFilePermissions.fromString("rw-------"));
        }
        sync(partial, StandardOpenOption.WRITE);
        Files.move(partial, file());
        if (posix) {
            sync(directory, StandardOpenOption.READ);
            sync(directory.resolve(".."), StandardOpenOption.READ);
        }
    }

    private static void sync(Path path, StandardOpenOption mode) throws IOException {
        try (FileChannel channel = FileChannel.open(path, mode)) {
            channel.force(true);
        }
    }

    Path file() {
        return directory.resolve(fileName(database));
    }

    /** Deletes the copy of a conversion that was rolled back because of {@code failure}. */
    void discard(Exception failure) {
        try (Stream<Path> listing = Files.list(directory)) {
            List<Path> files = listing.toList();
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
            Files.delete(directory);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }
}
