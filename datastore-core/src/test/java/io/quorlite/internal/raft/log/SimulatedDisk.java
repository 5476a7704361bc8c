package io.quorlite.internal.raft.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/**
 * An in-memory disk with the worst-case behaviour of a real one. Until a file is synced, a power failure can leave each
 * written sector with any of its versions, or a mix of two. Until a directory is synced, each changed entry can
 * independently be old or new. A failed sync discards the pending writes but leaves them in the page cache, marked
 * clean.
 */
public final class SimulatedDisk implements Disk {
    static {
        // The stores log every power failure as an error, and tests cause thousands.
        ((Logger) LoggerFactory.getLogger(SimulatedDisk.class.getPackageName())).setLevel(Level.OFF);
    }

    private static final int SECTOR_BYTES = 512;

    /** The directory entries that a process sees. */
    private final Map<Path, Inode> names = new TreeMap<>();
    /** The directory entries that survive a power failure. */
    private final Map<Path, Inode> durableNames = new TreeMap<>();

    private final Set<Path> directories = new HashSet<>();
    private long changesUntilPowerLoss = Long.MAX_VALUE;
    private boolean failNextForce;
    private int generation;

    private int forces;
    private int writes;
    private int opens;
    private int reads;
    private int directorySyncs;

    /**
     * Schedules a power failure at the {@code changes}-th change from now. That change may or may not take effect, and
     * all later ones fail.
     */
    public synchronized void losePowerIn(long changes) {
        changesUntilPowerLoss = changes;
    }

    public synchronized boolean hasPower() {
        return changesUntilPowerLoss > 0;
    }

    /** Makes the next sync fail, once. */
    public synchronized void failNextForce() {
        failNextForce = true;
    }

    /** Simulates a process restart: open handles become invalid, but no data is lost. */
    public synchronized void restartProcess() {
        generation++;
    }

    /** Restores power. {@code random} decides whether each unsynced change is kept, lost or torn. */
    public synchronized void restartAfterPowerLoss(Random random) {
        generation++;
        changesUntilPowerLoss = Long.MAX_VALUE;
        failNextForce = false;
        Set<Path> all = new TreeSet<>(names.keySet());
        all.addAll(durableNames.keySet());
        for (Path path : all) {
            Inode found = names.get(path);
            Inode durable = durableNames.get(path);
            Inode kept = found == durable || random.nextBoolean() ? found : durable;
            names.remove(path);
            if (kept != null) {
                kept.losePower(random);
                names.put(path, kept);
            }
        }
        durableNames.clear();
        durableNames.putAll(names);
    }

    public synchronized int forces() {
        return forces;
    }

    public synchronized int writes() {
        return writes;
    }

    synchronized int opens() {
        return opens;
    }

    public synchronized int reads() {
        return reads;
    }

    public synchronized int directorySyncs() {
        return directorySyncs;
    }

    /** Returns a copy of a file's content. */
    public synchronized byte[] content(Path file) throws IOException {
        Inode inode = existing(file);
        return Arrays.copyOf(inode.content, inode.size);
    }

    /** Durably replaces a file's content. */
    public synchronized void replace(Path file, byte[] content) throws IOException {
        Inode inode = existing(file);
        inode.content = content.clone();
        inode.size = content.length;
        inode.makeAllDurable();
    }

    /** Returns a new disk with the same files, all durable. */
    public synchronized SimulatedDisk copy() {
        SimulatedDisk copy = new SimulatedDisk();
        copy.directories.addAll(directories);
        names.forEach((path, inode) -> {
            Inode twin = new Inode();
            twin.content = inode.content.clone();
            twin.size = inode.size;
            twin.makeAllDurable();
            copy.names.put(path, twin);
            copy.durableNames.put(path, twin);
        });
        return copy;
    }

    private Inode existing(Path file) throws IOException {
        Inode inode = names.get(file);
        if (inode == null) {
            throw new FileNotFoundException(file.toString());
        }
        return inode;
    }

    /** Counts a change, and returns whether the power fails during it. */
    private boolean change() throws IOException {
        if (changesUntilPowerLoss <= 0) {
            throw new IOException("no power");
        }
        changesUntilPowerLoss--;
        return changesUntilPowerLoss == 0;
    }

    private static void failIf(boolean last) throws IOException {
        if (last) {
            throw new IOException("power lost");
        }
    }

    @Override
    public synchronized void createDirectories(Path directory) {
        directories.add(directory);
    }

    @Override
    public synchronized List<String> list(Path directory) throws IOException {
        if (!directories.contains(directory)) {
            throw new FileNotFoundException(directory.toString());
        }
        return names.keySet().stream()
                .filter(path -> directory.equals(path.getParent()))
                .map(path -> String.valueOf(path.getFileName()))
                .toList();
    }

    @Override
    public synchronized boolean exists(Path file) {
        return names.containsKey(file);
    }

    @Override
    public synchronized DiskFile create(Path file) throws IOException {
        boolean last = change();
        Inode inode = new Inode();
        names.put(file, inode);
        failIf(last);
        return new Handle(inode);
    }

    @Override
    public synchronized DiskFile open(Path file) throws IOException {
        opens++;
        return new Handle(existing(file));
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        boolean last = change();
        names.put(to, existing(from));
        names.remove(from);
        failIf(last);
    }

    @Override
    public synchronized void delete(Path file) throws IOException {
        boolean last = change();
        existing(file);
        names.remove(file);
        failIf(last);
    }

    @Override
    public synchronized void syncDirectory(Path directory) throws IOException {
        directorySyncs++;
        boolean last = change();
        failIf(last);
        durableNames.keySet().removeIf(path -> directory.equals(path.getParent()));
        names.forEach((path, inode) -> {
            if (directory.equals(path.getParent())) {
                durableNames.put(path, inode);
            }
        });
    }

    /** A file's content in the page cache and on the disk. */
    private static final class Inode {
        byte[] content = new byte[SECTOR_BYTES];
        int size;
        byte[] durable = new byte[0];
        int durableSize;
        /** For each sector written since the last sync, its content after each write, oldest first. */
        final Map<Integer, List<byte[]>> versions = new TreeMap<>();

        void write(byte[] bytes, int position) {
            int end = position + bytes.length;
            if (end > content.length) {
                content = Arrays.copyOf(content, Math.max(end, content.length * 2));
            }
            System.arraycopy(bytes, 0, content, position, bytes.length);
            size = Math.max(size, end);
            for (int sector = position / SECTOR_BYTES; sector * SECTOR_BYTES < end; sector++) {
                versions.computeIfAbsent(sector, s -> new ArrayList<>()).add(sectorOf(content, sector));
            }
        }

        /** Writes back only the dirty sectors. */
        void force() {
            durable = Arrays.copyOf(durable, size);
            for (int sector : versions.keySet()) {
                int at = sector * SECTOR_BYTES;
                System.arraycopy(content, at, durable, at, Math.min(SECTOR_BYTES, size - at));
            }
            durableSize = size;
            versions.clear();
        }

        void makeAllDurable() {
            durable = Arrays.copyOf(content, size);
            durableSize = size;
            versions.clear();
        }

        void failForce() {
            versions.clear();
        }

        void losePower(Random random) {
            int newSize = random.nextBoolean() ? size : Math.min(size, durableSize);
            byte[] after = Arrays.copyOf(durable, newSize);
            for (Map.Entry<Integer, List<byte[]>> written : versions.entrySet()) {
                int sector = written.getKey();
                byte[] kept = pick(sectorOf(durable, sector), written.getValue(), random);
                int at = sector * SECTOR_BYTES;
                int length = Math.min(SECTOR_BYTES, newSize - at);
                if (length > 0) {
                    System.arraycopy(kept, 0, after, at, length);
                }
            }
            content = after;
            size = newSize;
            makeAllDurable();
        }

        private static byte[] pick(byte[] old, List<byte[]> versions, Random random) {
            int chosen = random.nextInt(versions.size() + 1) - 1;
            byte[] before = chosen < 0 ? old : versions.get(chosen);
            if (chosen + 1 == versions.size() || random.nextInt(3) != 0) {
                return before;
            }
            byte[] torn = before.clone();
            System.arraycopy(versions.get(chosen + 1), 0, torn, 0, random.nextInt(SECTOR_BYTES));
            return torn;
        }

        private static byte[] sectorOf(byte[] content, int sector) {
            byte[] bytes = new byte[SECTOR_BYTES];
            int at = sector * SECTOR_BYTES;
            int length = Math.max(0, Math.min(SECTOR_BYTES, content.length - at));
            if (length > 0) {
                System.arraycopy(content, at, bytes, 0, length);
            }
            return bytes;
        }
    }

    private final class Handle implements DiskFile {
        private final int openedIn = generation;
        private final Inode inode;
        private boolean closed;

        Handle(Inode inode) {
            this.inode = inode;
        }

        private void requireOpen() throws IOException {
            if (closed || openedIn != generation) {
                throw new IOException("closed");
            }
        }

        @Override
        public long size() throws IOException {
            synchronized (SimulatedDisk.this) {
                requireOpen();
                return inode.size;
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            synchronized (SimulatedDisk.this) {
                requireOpen();
                reads++;
                int count = (int) Math.max(0, Math.min(target.remaining(), inode.size - position));
                if (count > 0) {
                    target.put(inode.content, (int) position, count);
                }
                return count;
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            synchronized (SimulatedDisk.this) {
                requireOpen();
                writes++;
                boolean last = change();
                byte[] bytes = new byte[source.remaining()];
                source.get(bytes);
                inode.write(bytes, (int) position);
                failIf(last);
            }
        }

        @Override
        public void force() throws IOException {
            synchronized (SimulatedDisk.this) {
                requireOpen();
                forces++;
                boolean last = change();
                failIf(last);
                if (failNextForce) {
                    failNextForce = false;
                    inode.failForce();
                    throw new IOException("Input/output error");
                }
                inode.force();
            }
        }

        @Override
        public void close() {
            synchronized (SimulatedDisk.this) {
                closed = true;
            }
        }
    }

    @Override
    public String toString() {
        return "SimulatedDisk" + names.keySet();
    }
}
