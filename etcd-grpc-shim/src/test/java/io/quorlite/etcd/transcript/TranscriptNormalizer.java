package io.quorlite.etcd.transcript;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Normalizes the fields that always differ between two clusters: cluster and member ids, terms, lease ids, and the
 * revisions that a restore skips.
 */
final class TranscriptNormalizer {
    /** Added to every TTL, so that leases end only when the replay revokes them and never expire on a slow machine. */
    static final long EXTRA_TTL_SECONDS = 100_000;

    private final Map<Long, Long> replayedByRecorded = new HashMap<>();
    private final Map<Long, Long> recordedByReplayed = new HashMap<>();
    private long lost; // the newest recorded revision that the restore preserved
    private long skipped;

    void leaseGranted(long recorded, long replayed) {
        replayedByRecorded.put(recorded, replayed);
        recordedByReplayed.put(replayed, recorded);
    }

    long replayedLease(long recorded) {
        return translated(replayedByRecorded, recorded);
    }

    /**
     * Records a restore: the replayed cluster continues at {@code restored} where the recorded one was at
     * {@code revision}.
     */
    void restored(long revision, long restored) {
        lost = revision;
        skipped = restored - revision;
    }

    /** Returns the replayed store's revision that corresponds to the recorded store revision {@code recorded}. */
    long replayedRevision(long recorded) {
        return recorded < lost ? recorded : recorded + skipped;
    }

    /** Translates the revision of a write. Keys written before the restore keep their revisions. */
    private long replayedWrite(long recorded) {
        return recorded <= lost ? recorded : recorded + skipped;
    }

    private long recordedWrite(long replayed) {
        return replayed <= lost + skipped ? replayed : replayed - skipped;
    }

    /** Returns a recorded request translated for the replayed cluster. */
    <M extends Message> M request(M recorded) {
        return walk(recorded, message -> {
            if (message instanceof PutRequest.Builder put) {
                put.setLease(translated(replayedByRecorded, put.getLease()));
            } else if (message instanceof LeaseGrantRequest.Builder grant) {
                grant.setTTL(grant.getTTL() + EXTRA_TTL_SECONDS);
            } else if (message instanceof Compare.Builder compare && compare.hasModRevision()) {
                compare.setModRevision(replayedWrite(compare.getModRevision()));
            } else if (message instanceof RangeRequest.Builder range && range.getRevision() != 0) {
                range.setRevision(replayedRevision(range.getRevision()));
            } else if (message instanceof CompactionRequest.Builder compaction) {
                compaction.setRevision(replayedRevision(compaction.getRevision()));
            } else if (message instanceof WatchCreateRequest.Builder watch && watch.getStartRevision() != 0) {
                watch.setStartRevision(replayedRevision(watch.getStartRevision()));
            }
        });
    }

    /** Returns a recorded response normalized for comparison. */
    static <M extends Message> M recorded(M response) {
        return walk(response, TranscriptNormalizer::clearHeader);
    }

    /** Returns a replayed response translated to the recording's lease ids and revisions. */
    <M extends Message> M replayed(M response) {
        return walk(response, message -> {
            clearHeader(message);
            if (message instanceof KeyValue.Builder kv) {
                kv.setLease(translated(recordedByReplayed, kv.getLease()));
                kv.setCreateRevision(recordedWrite(kv.getCreateRevision()));
                kv.setModRevision(recordedWrite(kv.getModRevision()));
            } else if (message instanceof ResponseHeader.Builder header && header.getRevision() >= lost + skipped) {
                header.setRevision(header.getRevision() - skipped);
            }
        });
    }

    private static void clearHeader(Message.Builder message) {
        if (message instanceof ResponseHeader.Builder header) {
            header.clearClusterId().clearMemberId().clearRaftTerm();
        }
    }

    private static long translated(Map<Long, Long> names, long lease) {
        // negate unknown ids so that they appear as differences
        return lease == 0 ? 0 : names.getOrDefault(lease, -lease);
    }

    private interface Change {
        void apply(Message.Builder message);
    }

    /** Returns a copy of {@code message} with {@code change} applied to it and to all nested messages. */
    @SuppressWarnings("unchecked") // toBuilder().build() returns the same message type
    private static <M extends Message> M walk(M message, Change change) {
        Message.Builder builder = message.toBuilder();
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            if (field.getKey().getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                continue;
            }
            if (field.getKey().isRepeated()) {
                List<Message> changed = new ArrayList<>();
                for (Object each : (List<?>) field.getValue()) {
                    changed.add(walk((Message) each, change));
                }
                builder.setField(field.getKey(), changed);
            } else {
                builder.setField(field.getKey(), walk((Message) field.getValue(), change));
            }
        }
        change.apply(builder);
        return (M) builder.build();
    }
}
