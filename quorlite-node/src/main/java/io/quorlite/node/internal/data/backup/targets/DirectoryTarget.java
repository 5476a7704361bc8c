package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongConsumer;

/**
 * A {@link BackupTarget} in a directory, with owner-only files. It creates folders below the directory, but never the
 * directory itself: a missing directory is often an unmounted share, and backups would then fill the local disk.
 */
final class DirectoryTarget implements BackupTarget {
    private static final String UNFINISHED = ".upload";
    private static final long CHUNK_BYTES = 8 << 20;

    private final Path directory;
    private volatile boolean closed;

    DirectoryTarget(Path directory) {
        this.directory = directory;
    }

    @Override
    public String location(String name) {
        return directory.resolve(name).toString();
    }

    @Override
    public List<StoredObject> list(String folder, String after, int max) throws IOException {
        List<StoredObject> objects = new ArrayList<>();
        String from = after;
        while (objects.size() < max) {
            int wanted = max - objects.size();
            SortedSet<String> names = names(folder, from, wanted);
            for (String name : names) {
                Path file = directory.resolve(name);
                try {
                    describe(name, file).ifPresent(objects::add);
                } catch (FileSystemException e) {
                    if (!Files.isSymbolicLink(file)) {
                        throw e;
                    }
                    // The listing includes a link that cannot be followed. Opening that link fails later.
                    objects.add(new StoredObject(
                            name,
                            0,
                            Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS)
                                    .toInstant()));
                }
            }
            if (names.size() < wanted) {
                break;
            }
            from = names.last(); // list more: some names were folders or have just been deleted
        }
        return objects;
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        return names(folder, "", LISTED_MAX).stream()
                .filter(name -> Files.isDirectory(directory.resolve(name)))
                .map(name -> name + "/")
                .sorted()
                .toList();
    }

    /** Returns the first {@code max} names in a folder that sort after {@code after}. */
    private SortedSet<String> names(String folder, String after, int max) throws IOException {
        requireUsable();
        TreeSet<String> names = new TreeSet<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory.resolve(ObjectNames.checkedFolder(folder)))) {
            for (Path file : files) {
                String name = folder + file.getFileName();
                if (!name.endsWith(UNFINISHED) && name.compareTo(after) > 0 && names.add(name) && names.size() > max) {
                    names.pollLast();
                }
            }
        } catch (NoSuchFileException e) {
            requireUsable();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return names;
    }

    @Override
    public Optional<StoredObject> find(String name) throws IOException {
        Optional<StoredObject> found = describe(name, file(name));
        requireUsable();
        return found;
    }

    private static Optional<StoredObject> describe(String name, Path file) throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.isRegularFile()
                    ? Optional.of(new StoredObject(
                            name,
                            attributes.size(),
                            attributes.lastModifiedTime().toInstant()))
                    : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(file(name));
    }

    @Override
    public void put(String name, Path file) throws IOException {
        put(name, file, bytes -> {});
    }

    @Override
    public void put(String name, Path file, LongConsumer progress) throws IOException {
        Path destination = file(name);
        Path unfinished = unfinished(destination);
        try {
            try (FileChannel in = FileChannel.open(file);
                    FileChannel out = create(unfinished)) {
                long copied = 0;
                while (copied < in.size()) {
                    requireUsable();
                    copied += in.transferTo(copied, CHUNK_BYTES, out);
                    out.force(false); // sync each chunk, so that Raft log fsyncs never wait for a whole file
                    progress.accept(copied);
                }
                out.force(true);
            }
            DurableFile.rename(unfinished, destination);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        Path destination = file(name);
        Path unfinished = unfinished(destination);
        try {
            try (FileChannel out = create(unfinished)) {
                ByteBuffer rest = ByteBuffer.wrap(content);
                while (rest.hasRemaining()) {
                    out.write(rest);
                }
                out.force(true);
            }
            linkOrMove(unfinished, destination);
            DurableFile.syncDirectoryOf(destination);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /**
     * Gives a file the name {@code to}, and throws if that name is taken. A hard link does this atomically. Without
     * hard links, as on SMB, the check and the rename are separate steps.
     */
    private static void linkOrMove(Path from, Path to) throws IOException {
        try {
            Files.createLink(to, from);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (FileSystemException | UnsupportedOperationException e) {
            Files.move(from, to);
        }
    }

    @Override
    public void delete(List<String> names) throws IOException {
        requireUsable();
        Set<Path> changed = new HashSet<>();
        for (String name : names) {
            Path file = file(name);
            if (Files.deleteIfExists(file)) {
                changed.add(file.resolveSibling(""));
            }
        }
        for (Path folder : changed) {
            DurableFile.syncDirectory(folder);
        }
    }

    @Override
    public void discardUnfinished(String prefix, Instant before) throws IOException {
        requireUsable();
        String folder = ObjectNames.checkedFolder(prefix.substring(0, prefix.lastIndexOf('/') + 1));
        discardUnfinished(directory.resolve(folder), prefix.substring(folder.length()), before);
    }

    private static void discardUnfinished(Path folder, String start, Instant before) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (!name.startsWith(start)) {
                    continue;
                }
                if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(file)) {
                    discardUnfinished(file, "", before);
                } else if (name.endsWith(UNFINISHED)
                        && describe(name, file)
                                .filter(found -> found.modified().isBefore(before))
                                .isPresent()) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (NoSuchFileException e) {
            return; // a missing folder has no uploads
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private Path file(String name) throws IOException {
        requireUsable();
        return directory.resolve(ObjectNames.checked(name));
    }

    /** Creates the folders for {@code destination}, and returns a name beside it that no other writer uses. */
    private Path unfinished(Path destination) throws IOException {
        createFolder(Objects.requireNonNull(destination.getParent()));
        return destination.resolveSibling(destination.getFileName() + "." + UUID.randomUUID() + UNFINISHED);
    }

    private void createFolder(Path folder) throws IOException {
        if (folder.equals(directory) || Files.isDirectory(folder)) {
            return;
        }
        createFolder(Objects.requireNonNull(folder.getParent()));
        try {
            Files.createDirectory(folder, FileModes.of("rwx------"));
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(folder)) {
                throw TargetException.noDirectory(folder);
            }
        }
        DurableFile.syncDirectoryOf(folder);
    }

    private static FileChannel create(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                FileModes.of(DurableFile.OWNER_ONLY));
    }

    private void requireUsable() throws IOException {
        if (closed) {
            throw new InterruptedIOException("the backup target " + directory + " is closed");
        }
        try {
            if (Files.readAttributes(directory, BasicFileAttributes.class).isDirectory()) {
                return;
            }
        } catch (NoSuchFileException e) {
            throw TargetException.noDirectory(directory);
        }
        throw TargetException.noDirectory(directory);
    }

    @Override
    public void close() {
        closed = true;
    }
}
