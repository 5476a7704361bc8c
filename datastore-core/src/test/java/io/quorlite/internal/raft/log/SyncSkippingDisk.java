package io.quorlite.internal.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;

/** A disk that silently skips selected syncs, to inject defects that the simulations must detect. */
public final class SyncSkippingDisk implements Disk {
    /** The calls that can be skipped. */
    public enum Call {
        FORCE,
        SYNC_DIRECTORY
    }

    private final Disk real;
    private final BiPredicate<Call, Path> skips;

    public SyncSkippingDisk(Disk real, BiPredicate<Call, Path> skips) {
        this.real = real;
        this.skips = skips;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        real.createDirectories(directory);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return real.list(directory);
    }

    @Override
    public boolean exists(Path file) throws IOException {
        return real.exists(file);
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        return new SyncSkippingFile(real.create(file), file);
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return new SyncSkippingFile(real.open(file), file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        real.rename(from, to);
    }

    @Override
    public void delete(Path file) throws IOException {
        real.delete(file);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (!skips.test(Call.SYNC_DIRECTORY, directory)) {
            real.syncDirectory(directory);
        }
    }

    private final class SyncSkippingFile implements DiskFile {
        private final DiskFile file;
        private final Path path;

        SyncSkippingFile(DiskFile file, Path path) {
            this.file = file;
            this.path = path;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
        }

        @Override
        public void force() throws IOException {
            if (!skips.test(Call.FORCE, path)) {
                file.force();
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
