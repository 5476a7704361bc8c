package io.quorlite.agent.copy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.agent.refusal.AgentException;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.TxnResponse;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Quorlite or etcd cluster that keys are copied to. The target range must be empty when the copy begins.
 *
 * <p>Until the copy finishes, the target holds a marker key that each of the copy's transactions also writes. The
 * marker lets an interrupted copy be detected and resumed, distinguishes the copy's writes from other clients' writes,
 * and makes one of two concurrent copies fail. Not thread-safe.
 */
public final class CopyTarget implements AutoCloseable {
    /** The prefix of the marker key. The rest of the marker key is the prefix of the keys being copied. */
    static final ByteString MARKER_PREFIX = ByteString.copyFromUtf8("quorlite/copying");

    /** The default limits of both etcd and Quorlite: operations per transaction, and (below) bytes per request. */
    private static final int OPERATIONS_MAX = 128;

    private static final int BYTES_MAX = 1_572_864;
    /**
     * The maximum encoding overhead of a transaction, in addition to one entry and two occurrences of the marker key.
     */
    private static final int FRAME_BYTES = 128;

    /** The maximum size of a batch. Only a batch with a single entry may be larger. */
    private static final int BATCH_BYTES = 512 << 10;

    /** The age at which a pending batch is sent. Its leases are already granted and may have short TTLs. */
    private static final long BATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EtcdConnection etcd;
    private final KeyRange range;
    private final ByteString markerKey;
    private final RecentLeases grantedNanos = new RecentLeases();
    private TxnRequest.Builder batch = TxnRequest.newBuilder();
    private int batchBytes;
    private long batchBegunNanos;
    /** A random ID of this run, so that another copy's marker value is not mistaken for this copy's. */
    private final String runId = HexFormat.of().toHexDigits((short) new SecureRandom().nextInt());

    private long markerRevision;
    private long written;

    /**
     * The revision up to which all keys were written by the copy. The marker key stores this number, so that it
     * survives a compaction.
     */
    private long ownThrough;

    private boolean followsFinishedCopy;

    private CopyTarget(EtcdConnection etcd, KeyRange range, Bytes prefix) {
        this.etcd = etcd;
        this.range = range;
        this.markerKey = MARKER_PREFIX.concat(UnsafeByteOperations.unsafeWrap(prefix.unsafeArray()));
        if (etcd.isKine()) {
            etcd.close();
            throw new AgentException(
                    ExitCode.USAGE,
                    "Cannot copy to " + etcd.name()
                            + ": kine implements only part of the etcd API, so the target must be etcd");
        }
    }

    /**
     * Creates a target that must contain no keys at all.
     *
     * @param etcd the connection, which is closed with the target
     * @param prefix the prefix of the keys to copy
     */
    public static CopyTarget empty(EtcdConnection etcd, Bytes prefix) {
        return new CopyTarget(etcd, KeyRange.all(), prefix);
    }

    /** Creates a target that must contain no keys with {@code prefix}. Keys outside the prefix are preserved. */
    public static CopyTarget withEmptyPrefix(EtcdConnection etcd, Bytes prefix) {
        return new CopyTarget(etcd, KeyRange.prefix(prefix), prefix);
    }

    public String name() {
        return etcd.name();
    }

    /** Returns whether the target holds an unfinished copy. Changes nothing. */
    public boolean hasUnfinishedCopy() {
        return readMarker() != null;
    }

    /**
     * Checks that the target range contains no keys.
     *
     * @param otherwise the hint for the error message
     * @throws AgentException if the range contains keys
     */
    public void requireEmpty(String otherwise) {
        RangeResponse some = etcd.withRetries(
                () -> etcd.keys().range(EtcdConnection.range(range).setLimit(1).build()));
        if (some.getKvsCount() > 0) {
            throw notEmpty(some, otherwise);
        }
    }

    /** Lets this copy update the result of a finished copy, and returns true, if no client has changed the target since. */
    public boolean follow(CopyReceipt finished) {
        CopyReceipt.Digest digest = new CopyReceipt.Digest();
        try (EntryCursor present = entries()) {
            for (Entry entry = present.next(); entry != null; entry = present.next()) {
                if (entry.revision() > finished.revision()) {
                    return false;
                }
                digest.add(entry);
            }
        }
        followsFinishedCopy = digest.hex().equals(finished.digest());
        ownThrough = followsFinishedCopy ? finished.revision() : 0;
        return followsFinishedCopy;
    }

    private AgentException notEmpty(RangeResponse some, String otherwise) {
        return new AgentException(
                ExitCode.CONFLICT,
                "NOT_EMPTY",
                "Refused: the target must be empty, but " + etcd.name() + " already has keys (" + some.getCount()
                        + " in total, such as " + Entry.text(some.getKvs(0).getKey()) + "). Nothing was changed.",
                otherwise);
    }

    /** Claims the empty target by writing the marker key, or resumes an interrupted copy. */
    void begin() {
        KeyValue mark = readMarker();
        if (mark == null) {
            if (!followsFinishedCopy) {
                requireEmpty("");
            }
            RangeRequest.Builder all = EtcdConnection.range(range);
            TxnRequest first = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder()
                            .setKey(all.getKey())
                            .setRangeEnd(all.getRangeEnd())
                            .setTarget(Compare.CompareTarget.MOD)
                            .setResult(Compare.CompareResult.LESS)
                            .setModRevision(ownThrough + 1))
                    .addCompare(unchanged(0))
                    .addSuccess(putting(markerKey, markerValue(0), 0))
                    .build();
            etcd.withRetries(() -> etcd.keys().txn(first));
            mark = readMarker();
        }
        if (mark == null) {
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "NOT_EMPTY",
                    "Cannot start the copy: another client has begun writing to " + etcd.name() + ".",
                    "");
        }
        String[] words = mark.getValue().toStringUtf8().split(" ", -1);
        boolean first = words.length > 1 && words[1].equals("0") && mark.getVersion() == 1;
        long stored = words.length > 2 && words[2].matches("\\d{1,18}")
                ? Long.parseLong(words[2])
                : 0; // release 0.2 stored none
        ownThrough = first ? mark.getModRevision() : stored; // the first transaction checked all keys
        committed(mark.getModRevision());
    }

    private void committed(long revision) {
        markerRevision = revision;
        if (revision == ownThrough + 1) {
            ownThrough = revision;
        }
    }

    /** Records that the copy wrote every key up to {@code revision}, as a comparison has found. */
    void confirmThrough(long revision) {
        ownThrough = Math.max(ownThrough, revision);
        send();
    }

    /** Opens a cursor over the keys in the target range, excluding the marker key. */
    EntryCursor entries() {
        EntryCursor all = new EtcdEntries(etcd, range);
        return new EntryCursor() {
            @Override
            public long revision() {
                return all.revision();
            }

            @Override
            public @Nullable Entry next() {
                Entry entry = all.next();
                return entry != null && entry.key().equals(markerKey) ? all.next() : entry;
            }

            @Override
            public void close() {
                all.close();
            }
        };
    }

    /**
     * Returns whether this copy wrote the entry, which is the case if the marker key was written in the same revision.
     *
     * @throws AgentException if that revision has been compacted
     */
    boolean wrote(Entry entry) {
        if (entry.revision() <= ownThrough || entry.revision() == markerRevision) {
            return true;
        }
        RangeRequest then = RangeRequest.newBuilder()
                .setKey(markerKey)
                .setRevision(entry.revision())
                .build();
        return etcd.withRetries(() -> {
            try {
                RangeResponse mark = etcd.keys().range(then);
                return mark.getKvsCount() == 1 && mark.getKvs(0).getModRevision() == entry.revision();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.OUT_OF_RANGE) {
                    throw new AgentException(
                            ExitCode.CONFLICT,
                            "WRITTEN_TO",
                            "Another client has written to " + etcd.name()
                                    + " during the copy, and its history was compacted, so the copy"
                                    + " cannot tell whether it wrote " + entry.name() + ". Nothing was overwritten.",
                            "Copy again into an empty target.");
                }
                throw e;
            }
        });
    }

    long ttlSeconds(long lease) {
        return etcd.ttlSeconds(lease);
    }

    boolean hasExpired(long lease) {
        return etcd.hasExpired(lease);
    }

    /** Returns the maximum combined size of a key and its value that this target accepts. */
    int entryBytesMax() {
        return BYTES_MAX - FRAME_BYTES - 2 * markerKey.size();
    }

    /**
     * Grants a lease with the same ID as in the source, before its keys are written. An existing lease with that ID is
     * accepted.
     */
    void grant(long lease, long seconds) {
        Long nanos = grantedNanos.get(lease);
        if (nanos != null && System.nanoTime() - nanos < TimeUnit.SECONDS.toNanos(seconds) / 2) {
            return;
        }
        grantedNanos.put(lease, System.nanoTime());
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setID(lease).setTTL(seconds).build();
        etcd.withRetries(() -> {
            try {
                return etcd.leases().leaseGrant(request).getTTL();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
                    return seconds;
                }
                throw e;
            }
        });
    }

    void put(Entry entry) {
        add(putting(entry.key(), entry.value(), entry.lease()));
    }

    void delete(ByteString key) {
        add(RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                .build());
    }

    private void add(RequestOp operation) {
        int bytes = operation.getSerializedSize();
        if (batch.getSuccessCount() == OPERATIONS_MAX - 1 || batchBytes + bytes > BATCH_BYTES) {
            flush();
        }
        if (batch.getSuccessCount() == 0) {
            batchBegunNanos = System.nanoTime();
        }
        batch.addSuccess(operation);
        batchBytes += bytes;
    }

    /**
     * Sends the pending batch if it is older than one second. Call this for unchanged keys too, because a long run of
     * them would otherwise delay the batch.
     */
    void flushIfStale() {
        if (batch.getSuccessCount() > 0 && System.nanoTime() - batchBegunNanos > BATCH_NANOS) {
            flush();
        }
    }

    /** Sends the pending batch and waits until it is durable. */
    void flush() {
        if (batch.getSuccessCount() > 0) {
            send();
        }
    }

    private void send() {
        TxnRequest transaction = batch.addCompare(unchanged(markerRevision))
                .addSuccess(putting(markerKey, markerValue(++written), 0))
                .build();
        batch = TxnRequest.newBuilder();
        batchBytes = 0;
        committed(commit(transaction, written));
    }

    /** Flushes and deletes the marker key, which completes the copy. Returns the target's revision. */
    long finish() {
        flush();
        return commit(
                TxnRequest.newBuilder()
                        .addCompare(unchanged(markerRevision))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestDeleteRange(
                                        DeleteRangeRequest.newBuilder().setKey(markerKey)))
                        .build(),
                -1);
    }

    /**
     * Commits a transaction, with retries.
     *
     * @param number the sequence number that the transaction stores in the marker key; -1 if it deletes the marker key
     * @return the transaction's revision
     */
    private long commit(TxnRequest transaction, long number) {
        return etcd.withRetries(() -> {
            TxnResponse answer = etcd.keys().txn(transaction);
            if (answer.getSucceeded()) {
                return answer.getHeader().getRevision();
            }
            KeyValue mark = readMarker(); // an earlier attempt may have committed although its response was lost
            if (mark == null ? number == -1 : mark.getValue().equals(markerValue(number))) {
                return mark == null ? answer.getHeader().getRevision() : mark.getModRevision();
            }
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "TWO_COPIES",
                    "Another copy to " + etcd.name() + " is in progress, so this copy has stopped.",
                    "Run the command again after the other copy has finished.");
        });
    }

    private Compare.Builder unchanged(long markRevision) {
        return Compare.newBuilder()
                .setKey(markerKey)
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(markRevision);
    }

    private static RequestOp putting(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    private @Nullable KeyValue readMarker() {
        RangeResponse answer = etcd.withRetries(() ->
                etcd.keys().range(RangeRequest.newBuilder().setKey(markerKey).build()));
        return answer.getKvsCount() == 0 ? null : answer.getKvs(0);
    }

    private ByteString markerValue(long number) {
        return ByteString.copyFromUtf8(runId + " " + number + " " + ownThrough);
    }

    @Override
    public void close() {
        etcd.close();
    }
}
