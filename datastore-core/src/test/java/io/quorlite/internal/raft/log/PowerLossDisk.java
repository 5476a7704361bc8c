package io.quorlite.internal.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Wraps the real disk, and takes back the unsynced writes after a power loss. Directory changes are kept. Thread-safe.
 */
public final class PowerLossDisk implements Disk {
    private record Overwritten(long number, long position, ByteBuffer bytes) {}

    private final Disk real = Disk.local();
    private final Map<Path, Deque<Overwritten>> unsynced = new HashMap<>(); // newest first
    private long writes;
    private boolean powered = true;

    /** Makes all further changes and syncs fail. */
    public synchronized void losePower() {
        powered = false;
    }

    /** Takes back the unsynced writes, and returns their number. No file may be in use. */
    public synchronized int restorePower() throws IOException {
        int lost = 0;
        for (Map.Entry<Path, Deque<Overwritten>> each : unsynced.entrySet()) {
            for (Overwritten old : each.getValue()) {
                try (DiskFile file = real.open(each.getKey())) {
                    file.write(old.bytes(), old.position());
                }
                lost++;
            }
        }
        unsynced.clear();
        powered = true;
        return lost;
    }

    private synchronized Disk requirePower() throws IOException {
        if (!powered) {
            throw new IOException("no power");
        }
        return real;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        requirePower().createDirectories(directory);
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
    public synchronized DiskFile create(Path file) throws IOException {
        DiskFile created = requirePower().create(file);
        unsynced.remove(file);
        return new Handle(created, writesOf(file));
    }

    @Override
    public synchronized DiskFile open(Path file) throws IOException {
        return new Handle(real.open(file), writesOf(file));
    }

    private Deque<Overwritten> writesOf(Path file) {
        return unsynced.computeIfAbsent(file, path -> new ArrayDeque<>());
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        requirePower().rename(from, to);
        unsynced.put(to, writesOf(from));
        unsynced.remove(from);
    }

    @Override
    public synchronized void delete(Path file) throws IOException {
        requirePower().delete(file);
        unsynced.remove(file);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        requirePower().syncDirectory(directory);
    }

    private final class Handle implements DiskFile {
        private final DiskFile file;
        private final Deque<Overwritten> overwritten;

        Handle(DiskFile file, Deque<Overwritten> overwritten) {
            this.file = file;
            this.overwritten = overwritten;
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
            synchronized (PowerLossDisk.this) {
                requirePower();
                ByteBuffer old = ByteBuffer.allocate(source.remaining()); // zeros beyond the end of the file
                file.read(old, position);
                overwritten.push(new Overwritten(++writes, position, old.clear()));
                file.write(source, position);
            }
        }

        @Override
        public void force() throws IOException {
            long last;
            synchronized (PowerLossDisk.this) {
                last = writes;
            }
            file.force();
            synchronized (PowerLossDisk.this) {
                requirePower();
                overwritten.removeIf(each -> each.number() <= last);
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
