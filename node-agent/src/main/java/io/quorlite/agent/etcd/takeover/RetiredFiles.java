package io.quorlite.agent.etcd.takeover;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.node.internal.host.config.InPlaceMove;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Moves etcd's files out of etcd's reach after a takeover, and back. They go to {@code etcd-before-takeover} in the
 * data directory. Files in a {@code --wal-dir} or on another file system go to a subdirectory of that name where they
 * are.
 *
 * <p>The database leaves first and returns last, so etcd finds either all of its files or the {@link Placeholder}. Both
 * moves can be repeated after a crash. The caller holds the data directory's lock.
 */
record RetiredFiles(EtcdDirectory etcd) {
    static final String NAME = DataFile.RETIRED_ETCD.fileName();

    private static final Pattern SNAP_FILES = Pattern.compile(".*\\.(snap|snap\\.db|broken)");
    private static final Pattern WAL_FILES = Pattern.compile(".*\\.(wal|tmp|broken)");

    /** Moves etcd's files away, and leaves the placeholder. */
    void retire() throws IOException {
        if (etcd.hasDatabase()) {
            renameEarlier();
            Path placeholder = Placeholder.prepare(etcd.root());
            retire(etcd.database());
            Placeholder.place(
                    placeholder, etcd.root()); // at once, so a crash rarely leaves no database and no placeholder
        }
        for (Path file : files(snap(), SNAP_FILES)) {
            retire(file);
        }
        for (Path file : files(etcd.wal(), WAL_FILES)) {
            retire(file);
        }
        sync();
    }

    private void sync() throws IOException {
        for (Path directory : List.of(snap(), etcd.wal())) {
            for (Path each : Stream.concat(places(directory).stream(), Stream.of(directory))
                    .filter(Files::exists)
                    .toList()) {
                DurableFile.syncDirectory(each);
            }
        }
    }

    /**
     * Renames any {@code etcd-before-takeover} directories left by an earlier takeover, so that their files do not mix
     * with the files of this takeover.
     */
    private void renameEarlier() throws IOException {
        for (Path parent : List.of(etcd.root(), snap(), etcd.wal())) {
            if (Files.exists(parent.resolve(NAME))) {
                DurableFile.rename(parent.resolve(NAME), InPlaceMove.unused(parent.resolve(NAME + ".old-")));
            }
        }
    }

    private void retire(Path file) throws IOException {
        Path directory = file.resolveSibling("");
        List<Path> places = places(directory);
        try {
            move(file, places.get(0));
        } catch (AtomicMoveNotSupportedException otherFileSystem) {
            move(file, places.get(places.size() - 1));
        }
    }

    /** Returns the directories that may hold the retired files of {@code directory}, the preferred one first. */
    private List<Path> places(Path directory) {
        Path member = DataFile.ETCD_MEMBER.in(etcd.root());
        return directory.startsWith(member)
                ? List.of(etcd.root().resolve(NAME).resolve(member.relativize(directory)), directory.resolve(NAME))
                : List.of(directory.resolve(NAME));
    }

    /** Returns the retired database, if it still exists. */
    Optional<Path> database() {
        return places(snap()).stream()
                .map(place -> place.resolve("db"))
                .filter(Files::exists)
                .findFirst();
    }

    /** Returns whether the WAL still exists, retired or not. */
    boolean hasWal() throws IOException {
        return etcd.hasWal() || !retired(etcd.wal(), WAL_FILES).isEmpty();
    }

    /**
     * Moves the retired files back, so that etcd can start.
     *
     * @param stamp the names, sizes and times of etcd's files at the takeover, used to recognize the WAL files that an
     *     interrupted call has already moved back
     */
    void bringBack(String stamp) throws IOException {
        List<String> retired =
                retired(etcd.wal(), WAL_FILES).stream().map(RetiredFiles::name).toList();
        setAsideWal(name -> retired.contains(name) || (name.endsWith(".wal") && !stamp.contains(name)));
        for (Path file : retired(etcd.wal(), WAL_FILES)) {
            move(file, etcd.wal());
        }
        for (Path file : retired(snap(), SNAP_FILES)) {
            move(file, snap());
        }
        sync();
        move(database().orElseThrow(), snap());
        sync();
        for (Path directory : List.of(snap(), etcd.wal())) {
            for (Path place : places(directory)) {
                deleteIfEmpty(place);
            }
        }
        deleteIfEmpty(etcd.root().resolve(NAME));
    }

    /** Replaces the placeholder with the files in {@code member}, a directory that {@code etcdutl} has restored. */
    void install(Path member) throws IOException {
        setAsideWal(name -> true);
        DurableFile.makePrivateDirectory(etcd.wal());
        for (Path file : files(member.resolve("wal"), WAL_FILES)) {
            DatabaseCopies.sync(Files.move(file, etcd.wal().resolve(name(file)), StandardCopyOption.REPLACE_EXISTING));
        }
        DurableFile.syncDirectory(etcd.wal());
        Placeholder.create(etcd.root());
        for (Path file : files(member.resolve("snap"), SNAP_FILES)) {
            DatabaseCopies.sync(Files.move(file, snap().resolve(name(file)), StandardCopyOption.REPLACE_EXISTING));
        }
        Path database = snap().resolve(
                        "db.restored"); // a temporary name: the move may be a copy, and etcd must not see a partial
        // database
        DatabaseCopies.sync(Files.move(member.resolve("snap/db"), database, StandardCopyOption.REPLACE_EXISTING));
        DurableFile.rename(database, etcd.database());
    }

    /**
     * Moves WAL files that do not belong to this member's data into a subdirectory, for example the files of an etcd
     * that was started here by accident.
     */
    private void setAsideWal(Predicate<String> foreign) throws IOException {
        Path aside = InPlaceMove.unused(etcd.wal().resolve("old-"));
        for (Path file : files(etcd.wal(), WAL_FILES)) {
            if (foreign.test(name(file))) {
                move(file, aside);
            }
        }
    }

    private List<Path> retired(Path directory, Pattern names) throws IOException {
        List<Path> all = new ArrayList<>();
        for (Path place : places(directory)) {
            all.addAll(files(place, names));
        }
        return all;
    }

    private Path snap() {
        return etcd.database().resolveSibling("");
    }

    private static void move(Path file, Path directory) throws IOException {
        DurableFile.makePrivateDirectory(directory);
        Files.move(file, directory.resolve(name(file)), StandardCopyOption.ATOMIC_MOVE);
    }

    private static List<Path> files(Path directory, Pattern names) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> names.matcher(name(file)).matches()).toList();
        }
    }

    private static void deleteIfEmpty(Path directory) throws IOException {
        if (files(directory, Pattern.compile(".*")).isEmpty()) {
            Files.deleteIfExists(directory);
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
