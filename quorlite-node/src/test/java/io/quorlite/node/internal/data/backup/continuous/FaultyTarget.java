package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A target that counts its uploads, forbids overwrites, and fails on request. */
final class FaultyTarget implements BackupTarget {
    enum Fault {
        NONE,
        DOWN,
        /** Uploads fail, and everything else works. */
        FULL,
        /** Uploads block until the fault ends. */
        HANGING,
        /** Deletions fail, as under an object lock, and everything else works. */
        LOCKED
    }

    private final BackupTarget real;
    private final AtomicInteger uploads = new AtomicInteger();
    private final AtomicInteger listed = new AtomicInteger();
    private final AtomicInteger listings = new AtomicInteger();
    private volatile Fault fault = Fault.NONE;
    volatile boolean baseBegun;

    FaultyTarget(BackupTarget real) {
        this.real = real;
    }

    void set(Fault changed) {
        fault = changed;
    }

    int uploads() {
        return uploads.get();
    }

    int listings() {
        return listings.get();
    }

    private BackupTarget reach() throws IOException {
        if (fault == Fault.DOWN) {
            throw new IOException("the target is down");
        }
        return real;
    }

    @Override
    public String location(String name) {
        return real.location(name);
    }

    @Override
    public List<StoredObject> list(String folder, String after, int max) throws IOException {
        List<StoredObject> objects = reach().list(folder, after, max);
        listed.addAndGet(objects.size());
        listings.incrementAndGet();
        return objects;
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        return reach().folders(folder);
    }

    /** Returns the number of objects that listings have returned. */
    int listed() {
        return listed.get();
    }

    @Override
    public InputStream open(String name) throws IOException {
        return reach().open(name);
    }

    @Override
    public void put(String name, Path file) throws IOException {
        uploads.incrementAndGet();
        baseBegun |= name.contains("bases/");
        try {
            while (fault == Fault.HANGING) { // ended by the test, or by the interrupt of a stopping loop
                Thread.sleep(5);
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        if (fault == Fault.FULL) {
            throw new IOException("the target is full");
        }
        if (reach().find(name).isPresent()) {
            throw new IOException("the target forbids overwriting " + name);
        }
        reach().put(name, file);
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        uploads.addAndGet(name.contains(BackupTimeline.HEADS) ? 0 : 1);
        return reach().putIfAbsent(name, content);
    }

    @Override
    public void delete(List<String> names) throws IOException {
        if (fault == Fault.LOCKED && !names.isEmpty()) {
            throw new IOException("the target forbids deleting objects");
        }
        reach().delete(names);
    }

    @Override
    public void discardUnfinished(String folder, Instant before) throws IOException {
        reach().discardUnfinished(folder, before);
    }

    @Override
    public void close() {
        real.close();
    }
}
