package io.quorlite.agent.data.migration;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.agent.data.keys.KeyReader;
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
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The Quorlite or etcd cluster to which an import or export copies keys. The target's key range must be empty when the
 * first copy begins.
 *
 * <p>Until the copy finishes, the target holds a marker key, which every transaction of the copy also writes. The
 * marker key lets an interrupted copy be detected and resumed, distinguishes the copy's writes from other clients'
 * writes, and makes one of two concurrent copies fail. Not thread-safe.
 */
public final class CopyTarget implements AutoCloseable {
    /**
     * The prefix of the marker key, which exists in the target while an import or export is unfinished. The
     * {@code --prefix} of the copied keys is appended to it.
     */
    static final Bytes MARKER_PREFIX = Bytes.utf8("quorlite/copying");

    /** The maximum number of operations per transaction, by default in both etcd and Quorlite. */
    private static final int OPERATIONS_MAX = 128;

    /** The maximum size of a request in bytes, by default in both etcd and Quorlite. */
    private static final int BYTES_MAX = 1_572_864;

    /**
     * An upper limit on the protobuf overhead, in bytes, of a transaction that puts one key. It excludes that key and
     * its value, and the name of the "copy in progress" marker key, which every transaction contains twice.
     */
    private static final int FRAME_BYTES = 128;

    /**
     * The maximum size in bytes of the writes that are batched into one etcd transaction. Only a transaction with a
     * single key may be larger.
     */
    private static final int BATCH_BYTES = 512 << 10;

    private final EtcdConnection etcd;
    private final KeyRange range;
    private final ByteString markerKey;
    private final LeaseRenewals renewals;
    private TxnRequest.Builder batch = TxnRequest.newBuilder();
    private int batchBytes;
    /**
     * A random ID that this instance writes into the "copy in progress" marker key, to tell its own transactions from
     * those of a concurrent import or export.
     */
    private final String runId = HexFormat.of().toHexDigits((short) new SecureRandom().nextInt());

    private long markerRevision;
    private long written;

    /**
     * The target revision up to which every key is known to come from this import or export, not from another client.
     * It is also stored in the "copy in progress" marker key, so that a resumed copy knows it even if the target's
     * history has been compacted.
     */
    private long ownThrough;

    private boolean followsFinishedCopy;

    private CopyTarget(EtcdConnection etcd, KeyRange range, Bytes prefix) {
        this.etcd = etcd;
        this.range = range;
        this.markerKey = EtcdConnection.bytes(MARKER_PREFIX.concat(prefix));
        if (etcd.isKine()) {
            etcd.close();
            throw new AgentException(
                    ErrorKind.USAGE,
                    "Cannot copy to " + etcd.name()
                            + ": kine implements only part of the etcd API, so the target must be etcd");
        }
        this.renewals = new LeaseRenewals(etcd);
    }

    /**
     * Creates a target that must be completely empty before the copy, even outside {@code prefix}.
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

    /**
     * Returns whether an import or export into this target has begun but not finished, that is, whether its marker key
     * exists. Changes nothing.
     */
    public boolean hasUnfinishedCopy() {
        return readMarker() != null;
    }

    /**
     * Checks that the target has no keys in the key range that must be empty before a copy.
     *
     * @param hint the hint for the error message
     * @throws AgentException if the range contains keys
     */
    public void requireEmpty(CharSequence hint) {
        RangeResponse sample = etcd.withRetries(
                () -> etcd.keys().range(EtcdConnection.range(range).setLimit(1).build()));
        if (sample.getKvsCount() > 0) {
            throw notEmpty(sample, hint);
        }
    }

    /**
     * Returns whether the target's keys still match {@code finished}, the revision and digest that an earlier import or
     * export saved when it completed. If they match, the current import or export may update those keys, and does not
     * require an empty target.
     */
    public boolean follow(CopyReceipt finished) {
        CopyReceipt.Digest digest = new CopyReceipt.Digest();
        try (KeyReader present = entries()) {
            for (KeyValue entry = present.next(); entry != null; entry = present.next()) {
                if (entry.modRevision() > finished.revision()) {
                    return false;
                }
                digest.add(entry);
            }
        }
        followsFinishedCopy = digest.hex().equals(finished.digest());
        ownThrough = followsFinishedCopy ? finished.revision() : 0;
        return followsFinishedCopy;
    }

    private AgentException notEmpty(RangeResponse sample, CharSequence hint) {
        return new AgentException(
                ErrorKind.CONFLICT,
                "NOT_EMPTY",
                "Refused: the target must be empty, but " + etcd.name() + " already has keys (" + sample.getCount()
                        + " in total, such as "
                        + EtcdConnection.bytes(sample.getKvs(0).getKey()) + "). Nothing was changed.",
                hint);
    }

    /**
     * Starts writing to the target: creates the marker key that flags an unfinished copy, or adopts the marker key of
     * an interrupted copy. Throws if a new copy finds keys from another client.
     */
    void begin() {
        KeyValue marker = readMarker();
        if (marker == null) {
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
            marker = readMarker();
        }
        if (marker == null) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "NOT_EMPTY",
                    "Cannot start the copy: another client has begun writing to " + etcd.name() + ".",
                    "");
        }
        String[] fields = new String(marker.valueArray(), StandardCharsets.UTF_8).split(" ", -1);
        boolean first = fields.length > 1 && fields[1].equals("0") && marker.version() == 1;
        long stored = fields.length > 2 && fields[2].matches("\\d{1,18}")
                ? Long.parseLong(fields[2])
                : 0; // release 0.2's marker key has no ownThrough field
        // If the marker key is unchanged since its creation, use its revision: the transaction that created it checked
        // that no other client's keys exist.
        ownThrough = first ? marker.modRevision() : stored;
        committed(marker.modRevision());
    }

    private void committed(long revision) {
        markerRevision = revision;
        if (revision == ownThrough + 1) {
            ownThrough = revision;
        }
    }

    /**
     * Records, in memory and in the marker key, that all of the target's keys up to {@code revision} come from this
     * import or export. Call it after comparing source and target has shown that.
     */
    void confirmThrough(long revision) {
        ownThrough = Math.max(ownThrough, revision);
        send();
    }

    /**
     * Opens a reader of the target's keys in the copied range, excluding the marker key that flags an unfinished copy.
     */
    KeyReader entries() {
        Bytes marker = EtcdConnection.bytes(markerKey);
        return new EtcdEntries(etcd, range).filter(kv -> !kv.key().equals(marker));
    }

    /**
     * Returns whether this import or export, rather than another client, wrote {@code entry} to the target. Every
     * transaction of the copy also updates the "copy in progress" marker key, so this method checks whether the marker
     * key changed at the entry's mod revision.
     *
     * @throws AgentException if that revision has been compacted
     */
    boolean wrote(KeyValue entry) {
        if (entry.modRevision() <= ownThrough || entry.modRevision() == markerRevision) {
            return true;
        }
        RangeRequest markerAtRevision = RangeRequest.newBuilder()
                .setKey(markerKey)
                .setRevision(entry.modRevision())
                .build();
        return etcd.withRetries(() -> {
            try {
                RangeResponse marker = etcd.keys().range(markerAtRevision);
                return marker.getKvsCount() == 1 && marker.getKvs(0).getModRevision() == entry.modRevision();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.OUT_OF_RANGE) {
                    throw new AgentException(
                            ErrorKind.CONFLICT,
                            "WRITTEN_TO",
                            "Another client has written to " + etcd.name()
                                    + " during the copy, and the target's history was compacted, so the copy"
                                    + " cannot tell whether that client was the one that wrote " + entry.key()
                                    + ". Nothing was overwritten.",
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
     * Grants a lease with the same ID as in the source, before its keys are written, and keeps it alive until this
     * target is closed. An existing lease with that ID is accepted.
     */
    void grant(long lease, long seconds) {
        if (renewals.isKept(lease)) {
            return;
        }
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
        renewals.keep(lease, seconds);
    }

    void put(KeyValue entry) {
        add(putting(EtcdConnection.bytes(entry.key()), EtcdConnection.bytes(entry.value()), entry.lease()));
    }

    void delete(Bytes key) {
        add(RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(EtcdConnection.bytes(key)))
                .build());
    }

    private void add(RequestOp operation) {
        int bytes = operation.getSerializedSize();
        if (batch.getSuccessCount() == OPERATIONS_MAX - 1 || batchBytes + bytes > BATCH_BYTES) {
            flush();
        }
        batch.addSuccess(operation);
        batchBytes += bytes;
    }

    /** Sends the buffered writes to the target as one transaction, and waits until it commits. */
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

    /**
     * Completes the copy: sends the buffered writes, then deletes the marker key that flags the copy as unfinished.
     * Returns the target's revision.
     */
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
     * Commits one transaction of the copy to the target, with retries. Throws if a concurrent copy has changed the
     * "copy in progress" marker key.
     *
     * @param number the sequence number that the transaction stores in the marker key, by which a retry recognizes that
     *     it has committed; -1 if it deletes the marker key
     * @return the transaction's revision
     */
    private long commit(TxnRequest transaction, long number) {
        return etcd.withRetries(() -> {
            TxnResponse response = etcd.keys().txn(transaction);
            if (response.getSucceeded()) {
                return response.getHeader().getRevision();
            }
            KeyValue marker = readMarker(); // an earlier attempt may have committed although its response was lost
            if (marker == null
                    ? number == -1
                    : EtcdConnection.bytes(marker.value()).equals(markerValue(number))) {
                return marker == null ? response.getHeader().getRevision() : marker.modRevision();
            }
            throw new AgentException(
                    ErrorKind.CONFLICT,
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
        RangeResponse response = etcd.withRetries(() ->
                etcd.keys().range(RangeRequest.newBuilder().setKey(markerKey).build()));
        return response.getKvsCount() == 0 ? null : etcd.keyValue(response.getKvs(0));
    }

    private ByteString markerValue(long number) {
        return ByteString.copyFromUtf8(runId + " " + number + " " + ownThrough);
    }

    @Override
    public void close() {
        renewals.close();
        etcd.close();
    }
}
