package io.quorlite.internal.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.internal.metrics.OperationCounter;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.entity.EnumOutter.ErrorType;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.error.RaftError;
import io.quorlite.sofajraft.error.RaftException;
import io.quorlite.sofajraft.option.RaftMetaStorageOptions;
import io.quorlite.sofajraft.storage.RaftMetaStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the current term and the vote in a {@link SlotFile} named {@code vote}. A setter that returns true has made
 * its value durable with one write. Thread-safe.
 *
 * <p>It also enforces Raft's rule of one vote per term, independently of SOFAJRaft: a decreasing term, or a changed
 * vote within a term, is rejected and stops the node.
 *
 * <p>After an I/O error or a violation, all setters return false. The first failure goes to the callback given to
 * {@link #open}.
 */
public final class VoteStore implements RaftMetaStorage {
    private static final Logger log = Loggers.getLogger(VoteStore.class);
    private static final long MAGIC = 0x514c564f54452020L; // "QLVOTE  "
    private static final String FILE_NAME = "vote";

    private final Path path;
    private final SlotFile file;
    private final Consumer<Throwable> onFailure;
    private final OperationCounter writes = new OperationCounter();
    private volatile long term; // written under this object's lock
    private volatile long writtenNanos = System.nanoTime();
    private PeerId votedFor;
    private boolean failed;
    private boolean closed;
    private @Nullable NodeImpl node;

    private VoteStore(Path path, SlotFile file, Consumer<Throwable> onFailure) throws IOException {
        this.path = path;
        this.file = file;
        this.onFailure = onFailure;
        ByteBuffer payload = ByteBuffer.wrap(file.payload());
        if (payload.remaining() < 12) {
            throw new CorruptLogException(
                    "the vote file " + path + " is corrupt: its payload is too short for a term and a vote");
        }
        this.term = payload.getLong();
        this.votedFor = decodePeer(payload);
    }

    /** Opens the store on the real file system. */
    public static VoteStore open(Path directory, Consumer<Throwable> onFailure) throws IOException {
        return open(Disk.local(), directory, onFailure);
    }

    /**
     * Opens the vote file in {@code directory}, or creates the directory and the file with term 0 and no vote.
     *
     * @param onFailure called with the first failure, on the failing thread; must not block
     * @throws CorruptLogException if the file is corrupt; the member may have voted and must not vote again
     */
    public static VoteStore open(Disk disk, Path directory, Consumer<Throwable> onFailure) throws IOException {
        disk.createDirectories(directory);
        Path path = directory.resolve(FILE_NAME);
        SlotFile file = SlotFile.open(disk, directory, FILE_NAME, MAGIC, encode(0, PeerId.emptyPeer()));
        try {
            return new VoteStore(path, file, onFailure);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    @Override
    public synchronized boolean init(RaftMetaStorageOptions options) {
        node = options.getNode();
        return !failed && !closed;
    }

    public OperationCounter writes() {
        return writes;
    }

    /** Returns whether no write is in progress, and none has ended within {@code time}. Does not block. */
    public boolean isIdleFor(Duration time) {
        return writes.running() == 0 && System.nanoTime() - writtenNanos >= time.toNanos();
    }

    /** Returns the last durable term, without waiting for a write in progress. */
    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public synchronized PeerId getVotedFor() {
        return votedFor.copy();
    }

    @Override
    public synchronized boolean setTerm(long newTerm) {
        return save(newTerm, newTerm == term ? votedFor : PeerId.emptyPeer());
    }

    @Override
    public synchronized boolean setVotedFor(PeerId peer) {
        return save(term, peer);
    }

    @Override
    public synchronized boolean setTermAndVotedFor(long newTerm, PeerId peer) {
        return save(newTerm, peer);
    }

    private boolean save(long newTerm, PeerId peer) {
        if (failed || closed) {
            return false;
        }
        writes.begin();
        try {
            requireValidTransition(newTerm, peer);
            file.write(encode(newTerm, peer));
        } catch (IOException | RuntimeException e) {
            fail(e);
            return false;
        } finally {
            writtenNanos = System.nanoTime();
            writes.end();
        }
        term = newTerm;
        votedFor = peer.copy();
        return true;
    }

    private void requireValidTransition(long newTerm, PeerId peer) {
        if (newTerm < term) {
            throw new IllegalStateException("the Raft term must not decrease from " + term + " to " + newTerm);
        }
        if (newTerm == term && !votedFor.isEmpty() && !votedFor.equals(peer)) {
            throw new IllegalStateException(
                    "the vote must not change within term " + term + " from " + votedFor + " to " + peer);
        }
    }

    private void fail(Throwable cause) {
        failed = true;
        log.error("cannot save term and vote in {}: {}", path, cause.toString()); // the callback reports the details
        onFailure.accept(cause);
        if (node != null) {
            node.onError(new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO, "cannot save term and vote"));
        }
    }

    private static byte[] encode(long term, PeerId peer) {
        byte[] name = peer.isEmpty() ? new byte[0] : peer.toString().getBytes(UTF_8);
        return ByteBuffer.allocate(12 + name.length)
                .putLong(term)
                .putInt(name.length)
                .put(name)
                .array();
    }

    private PeerId decodePeer(ByteBuffer payload) throws CorruptLogException {
        byte[] name = new byte[Math.max(0, Math.min(payload.getInt(), payload.remaining()))];
        payload.get(name);
        PeerId peer = PeerId.emptyPeer();
        if (name.length > 0 && !peer.parse(new String(name, UTF_8))) {
            throw new CorruptLogException("the vote file " + path + " is corrupt: it contains an invalid peer ID");
        }
        return peer;
    }

    @Override
    public synchronized void shutdown() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            file.close();
        } catch (IOException e) {
            log.warn("cannot close {}", path, e);
        }
    }
}
