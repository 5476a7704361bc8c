package io.quorlite.agent.data.migration;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.internal.support.SideTask;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A reader of a store's keys that sends paginated etcd Range requests, sizing each page to about {@link #PAGE_BYTES}.
 * Uses only request options that kine, the SQL-backed etcd shim, also supports.
 */
final class EtcdEntries implements KeyReader {
    private static final long PAGE_BYTES = 4 << 20;
    /**
     * The maximum number of keys per Range request, the same as in kube-apiserver. The page size is estimated from
     * earlier values, so this cap limits the response if later values are much larger.
     */
    private static final int PAGE_KEYS_MAX = 500;

    private final EtcdConnection etcd;
    private final Deque<KeyValue> page = new ArrayDeque<>();
    private final long revision;
    private final KeyRange range;
    private @Nullable ByteString last;
    private int limit = 50;
    private @Nullable SideTask<RangeResponse, RuntimeException> ahead; // its thread owns last and limit

    /** Opens a reader at the store's current revision. */
    EtcdEntries(EtcdConnection etcd, KeyRange range) {
        this.etcd = etcd;
        this.range = range;
        RangeResponse first = etcd.withRetries(() -> range(0));
        this.revision = first.getHeader().getRevision();
        take(first, revision);
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public @Nullable KeyValue next() {
        while (page.isEmpty() && ahead != null) {
            SideTask<RangeResponse, RuntimeException> requested = ahead;
            ahead = null;
            take(requested.result(), revision);
        }
        return page.poll();
    }

    /**
     * Accepts a page of keys, and requests the next one at {@code atRevision}, so that the store works while the caller
     * does.
     */
    private void take(RangeResponse response, long atRevision) {
        long bytes = 1;
        for (var found : response.getKvsList()) {
            if (!found.getKey().equals(last)) { // old versions of kine repeat the previous page's last key
                page.add(etcd.keyValue(found));
                last = found.getKey();
            }
            bytes += found.getSerializedSize();
        }
        limit = (int) Math.max(2, Math.min(PAGE_KEYS_MAX, PAGE_BYTES * response.getKvsCount() / bytes));
        if (page.isEmpty() && response.getMore()) {
            throw new AgentException(
                    ErrorKind.INTERNAL_ERROR, etcd.name() + " reported more keys but returned an empty page");
        }
        if (response.getMore()) {
            ahead = SideTask.start("next-page", () -> etcd.withRetries(() -> range(atRevision)));
        }
    }

    private RangeResponse range(long atRevision) {
        RangeRequest.Builder request = EtcdConnection.range(range).setRevision(atRevision);
        if (last != null) {
            request.setKey(last.concat(EtcdConnection.ZERO));
        }
        while (true) {
            try {
                return etcd.keys().range(request.setLimit(limit).build());
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || limit == 1) {
                    throw e;
                }
                limit = Math.max(1, limit / 8); // the page exceeded the response size limit
            }
        }
    }

    @Override
    public void close() {
        page.clear();
        ahead = null;
    }
}
