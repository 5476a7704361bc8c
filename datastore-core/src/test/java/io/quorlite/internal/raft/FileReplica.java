package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.raft.snapshot.LiveSnapshot;
import io.quorlite.internal.raft.snapshot.LiveSnapshots;
import io.quorlite.internal.raft.snapshot.SnapshotBytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.RemovedFromClusterException;
import io.quorlite.testing.SafetyVerdict;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A replica whose database is a file of its applied entries: index (8), term (8), length (4), data. */
@SafetyVerdict
public final class FileReplica implements Replica, LiveSnapshots, AutoCloseable {
    /** Signals that a proposal was rejected or has an unknown outcome. */
    static final class NotApplied extends Exception {
        private static final long serialVersionUID = 1;
        final boolean unknown;
        final ReplicationException.Kind kind;

        NotApplied(boolean unknown, ReplicationException reason) {
            super((unknown ? "unknown: " : "refused: ") + reason.kind() + " " + reason.getMessage(), reason);
            this.unknown = unknown;
            this.kind = reason.kind();
        }
    }

    private final Path file;
    private FileChannel channel;
    private final List<CommittedEntry> entries = new ArrayList<>(); // guarded by this, as is the channel
    private final Map<String, CompletableFuture<Long>> waiting = new ConcurrentHashMap<>();
    final List<String> events = new CopyOnWriteArrayList<>();
    volatile @Nullable Throwable fatal;
    volatile int installs;
    volatile boolean diskFull;
    /** The index of the snapshot record that was started last; 0 before the first. */
    volatile long recordIndex;
    /** Snapshot records wait for this future. */
    volatile CompletableFuture<Boolean> recordGate = CompletableFuture.completedFuture(true);

    volatile long appliedNanos; // when the newest entry was applied
    volatile List<Member> members = List.of();
    final List<List<Member>> memberLists = new CopyOnWriteArrayList<>(); // each reported list, oldest first
    volatile @Nullable String failOn;
    private final AtomicReference<Runnable> beforeCopy = new AtomicReference<>(() -> {});
    private volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);
    private volatile boolean blocked;
    private volatile long appliedIndex;
    private volatile long appliedTerm;

    public FileReplica(Path file) throws IOException {
        this.file = file;
        Files.createDirectories(file.getParent());
        this.channel = open();
    }

    private synchronized FileChannel open() throws IOException {
        entries.clear();
        appliedIndex = 0;
        appliedTerm = 0;
        if (Files.exists(file)) {
            try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
                while (true) {
                    long index;
                    try {
                        index = in.readLong();
                    } catch (EOFException e) {
                        break;
                    }
                    long term = in.readLong();
                    byte[] data = new byte[in.readInt()];
                    in.readFully(data);
                    entries.add(new CommittedEntry(index, term, data));
                    appliedIndex = index;
                    appliedTerm = term;
                }
            }
        }
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
    }

    /** Returns the applied entries as text, in order, without empty entries. */
    synchronized List<String> applied() {
        List<String> all = new ArrayList<>();
        for (CommittedEntry entry : entries) {
            if (entry.data().length > 0) {
                all.add(text(entry.data()));
            }
        }
        return all;
    }

    /** Proposes {@code text}, which must be unique; completes with its index once it is applied here. */
    CompletableFuture<Long> propose(Replication replication, String text) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        waiting.put(key(text), done);
        replication.propose(text.getBytes(StandardCharsets.UTF_8), new ProposalListener() {
            @Override
            public void sent(long term) {}

            @Override
            public void refused(ReplicationException reason) {
                done.completeExceptionally(new NotApplied(false, reason));
            }

            @Override
            public void unknown(ReplicationException reason) {
                done.completeExceptionally(new NotApplied(true, reason));
            }
        });
        return done;
    }

    private static String key(String text) {
        return text.substring(0, Math.min(60, text.length()));
    }

    private static String text(byte[] data) {
        return new String(data, StandardCharsets.UTF_8);
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public boolean hasRoom() {
        return !diskFull;
    }

    @Override
    public long appliedTerm() {
        return appliedTerm;
    }

    /** Blocks the apply thread at its next entry, until {@link #resume} or for at most a minute. */
    void pause() {
        resumed = new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MINUTES);
    }

    void resume() {
        resumed.complete(true);
    }

    /** Returns whether the apply thread is waiting for {@link #resume}. */
    boolean isBlocked() {
        return blocked;
    }

    @Override
    public void apply(List<CommittedEntry> batch) {
        blocked = !resumed.isDone();
        resumed.join();
        blocked = false;
        for (CommittedEntry entry : batch) {
            if (entry.index() <= appliedIndex) {
                throw new AssertionError("applied twice: " + entry.index());
            }
            String text = text(entry.data());
            if (failOn != null && text.equals(failOn)) {
                throw new IllegalStateException("told to fail");
            }
            append(entry);
            CompletableFuture<Long> waits = waiting.remove(key(text));
            if (waits != null) {
                waits.complete(entry.index());
            }
        }
    }

    private synchronized void append(CommittedEntry entry) {
        ByteBuffer record = ByteBuffer.allocate(20 + entry.data().length);
        record.putLong(entry.index())
                .putLong(entry.term())
                .putInt(entry.data().length)
                .put(entry.data())
                .flip();
        try {
            while (record.hasRemaining()) {
                channel.write(record);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        entries.add(entry);
        appliedNanos = System.nanoTime();
        appliedTerm = entry.term();
        appliedIndex = entry.index();
    }

    @Override
    public void leadershipGained(long term) {
        events.add("gained " + term);
    }

    @Override
    public void leadershipLost() {
        events.add("lost");
    }

    @Override
    public void leaderChanged(long leaderId, long term) {
        events.add("leader " + leaderId + " " + term);
    }

    @Override
    public void membersChanged(List<Member> changed) {
        members = changed;
        memberLists.add(changed);
    }

    @Override
    public void awaitDone(long index) {
        recordIndex = index;
        recordGate.completeOnTimeout(false, 60, TimeUnit.SECONDS).join();
    }

    @Override
    public synchronized long persist() throws IOException {
        channel.force(true);
        return appliedIndex;
    }

    /** Registers a task to run once, just before the next snapshot is created for another member. */
    void beforeCopy(Runnable task) {
        beforeCopy.set(task);
    }

    @Override
    public DatabaseCopy copyTo(Path target) throws IOException {
        beforeCopy.getAndSet(() -> {}).run(); // outside the lock, so entries can still be applied
        return copyNow(target);
    }

    @Override
    public DatabaseCopy copyUnverified(Path target) throws IOException {
        return copyTo(target);
    }

    @Override
    public LiveSnapshot pin(Path scratch) throws IOException {
        beforeCopy.getAndSet(() -> {}).run();
        synchronized (this) {
            return new Prefix(FileChannel.open(file), channel.size(), appliedIndex);
        }
    }

    /** The start of the file, which later entries do not change. */
    private record Prefix(FileChannel content, long length, long appliedIndex) implements LiveSnapshot {
        @Override
        public void read(ByteBuffer target, long offset) throws IOException {
            SnapshotBytes.of(content).read(target, offset);
        }

        @Override
        public double walShare() {
            return 0;
        }

        @Override
        public void close() throws IOException {
            content.close();
        }
    }

    @Override
    public void verify(Path copy) {}

    @Override
    public void discardVerified() {}

    private synchronized DatabaseCopy copyNow(Path target) throws IOException {
        Files.copy(file, target);
        return new DatabaseCopy(appliedIndex, appliedTerm, Files.size(target));
    }

    @Override
    public synchronized void install(Path copy) throws IOException {
        channel.close();
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
        channel = open();
        channel.force(true);
        installs++;
    }

    @Override
    public CompletableFuture<byte[]> answer(byte[] question) {
        return CompletableFuture.completedFuture(("answer to " + text(question)).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void fatal(Throwable cause) {
        fatal = cause;
    }

    @Override
    public synchronized void close() throws IOException {
        channel.close();
        if (failOn == null && fatal != null && !(fatal instanceof RemovedFromClusterException)) {
            throw new AssertionError("the member stopped", fatal);
        }
    }
}
