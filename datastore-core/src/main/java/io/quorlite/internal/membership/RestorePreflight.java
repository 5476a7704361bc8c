package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.members.ClusterRecords;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The check before an online restore, which asks all members, through the cluster metadata, whether they can load a
 * backup. A member whose release has no online restore never responds, which reveals that it would not understand the
 * restore's log entries. Thread-safe.
 */
public final class RestorePreflight {
    private static final String REQUEST = "restore/call";
    private static final String RESPONSE_PREFIX = "restore/answer/";

    private final Replication replication;
    private final ClusterRecords records;
    private final Function<Request, String> obstacle;
    private final Executor executor;
    private volatile String lastHandledRequest = ""; // the last request handled, to respond only once

    /**
     * A request that asks every member whether it can load a backup with these properties.
     *
     * @param number unique for each request
     * @param bytes the backup's size
     * @param schema the backup's schema version
     * @param indexBytes the heap that the backup's key index needs
     */
    public record Request(long number, long bytes, long schema, long indexBytes) {
        private String text() {
            return number + " " + bytes + " " + schema + " " + indexBytes;
        }

        private static Request of(String text) {
            String[] parts = text.split(" ");
            return new Request(
                    Long.parseLong(parts[0]),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    parts.length > 3 ? Long.parseLong(parts[3]) : 0);
        }
    }

    /**
     * Creates this member's side of the check before an online restore.
     *
     * @param obstacle returns the reason why this member cannot load the backup, or an empty string if it can
     * @param executor writes the responses, because a listener for metadata changes must not change metadata itself
     */
    public RestorePreflight(
            Replication replication, ClusterRecords records, Function<Request, String> obstacle, Executor executor) {
        this.replication = replication;
        this.records = records;
        this.obstacle = obstacle;
        this.executor = executor;
    }

    /**
     * Asks all members whether they can load a backup, by storing the request in the cluster metadata. Completes when
     * the request is committed.
     */
    public CompletableFuture<Void> call(Request request) {
        return change(Bytes.utf8(request.text()));
    }

    /**
     * Returns whether {@code request} is still the stored request that asks all members whether they can load a backup.
     * A restore that was started on another member may have replaced that request.
     */
    public boolean isCurrent(Request request) {
        return records.get(REQUEST).map(RestorePreflight::text).orElse("").equals(request.text());
    }

    /** Deletes the preflight request and the members' responses from the cluster metadata. */
    public CompletableFuture<Void> end() {
        return change(null);
    }

    private CompletableFuture<Void> change(@Nullable Bytes call) {
        List<SystemTxn.Change> changes = new ArrayList<>();
        for (Member member : replication.members()) {
            changes.add(new SystemTxn.Change(nameOf(member.id()), null));
        }
        changes.add(new SystemTxn.Change(REQUEST, call));
        return records.commit(new SystemTxn(List.of(), changes)).thenApply(done -> null);
    }

    /**
     * Returns the responses so far by member id: the reason why the member cannot load the backup, or an empty string
     * if it can.
     */
    public Map<Long, String> responses(Request request) {
        String start = request.number() + " ";
        Map<Long, String> responses = new TreeMap<>();
        for (Member member : replication.members()) {
            String response =
                    records.get(nameOf(member.id())).map(RestorePreflight::text).orElse("");
            if (response.startsWith(start)) {
                responses.put(member.id(), response.substring(start.length()));
            }
        }
        return responses;
    }

    /**
     * Reports whether this member can load the backup, if a new preflight request has been stored. Call it after the
     * cluster metadata has changed.
     */
    public void changed() {
        SystemRecord call = records.get(REQUEST).orElse(null);
        if (call != null && !text(call).equals(lastHandledRequest)) {
            lastHandledRequest = text(call);
            executor.execute(() -> respond(call));
        }
    }

    private void respond(SystemRecord call) {
        Request request = Request.of(text(call));
        String text = request.number() + " " + obstacle.apply(request);
        SystemTxn.Condition stillAsked = new SystemTxn.Condition(REQUEST, call.version());
        SystemTxn.Change response =
                new SystemTxn.Change(nameOf(replication.status().memberId()), Bytes.utf8(text));
        // If this commit fails, the requester treats this member as not responding.
        var unused = records.commit(new SystemTxn(List.of(stillAsked), List.of(response)));
    }

    private static String nameOf(long memberId) {
        return RESPONSE_PREFIX + MemberRecords.hex(memberId);
    }

    private static String text(SystemRecord systemRecord) {
        return new String(systemRecord.value().unsafeArray(), StandardCharsets.UTF_8);
    }
}
