package io.quorlite.etcd.transcript;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorlite.etcd.proto.kv.Event;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * A recorded watch stream, which has exactly one watch.
 *
 * @param created the response to {@code request}, received at {@code micros}
 * @param events all received events, in order
 * @param seenRevision the revision up to which the client is known to have received all events before it disconnected
 */
record TranscriptWatch(
        Transcript.Call call,
        WatchCreateRequest request,
        WatchResponse created,
        long micros,
        List<Event> events,
        long seenRevision) {

    static TranscriptWatch of(Transcript.Call call) throws InvalidProtocolBufferException {
        WatchCreateRequest request = onlyCreate(call);
        WatchResponse created = WatchResponse.getDefaultInstance();
        long micros = 0;
        long seen = 0;
        List<Event> events = new ArrayList<>();
        for (Transcript.Entry entry : call.ofKind("resp")) {
            WatchResponse response = WatchResponse.parseFrom(entry.message());
            if (response.getCreated()) {
                created = response;
                micros = entry.micros();
            } else {
                events.addAll(response.getEventsList());
                seen = Math.max(seen, response.getHeader().getRevision());
            }
        }
        if (!created.getCreated() || created.getCanceled()) {
            throw new IllegalArgumentException("call " + call.number() + " has no watch that was created");
        }
        return new TranscriptWatch(call, request, created, micros, List.copyOf(events), seen);
    }

    /** Returns this watch with only the events up to {@code revision}. */
    TranscriptWatch upTo(long revision) {
        return new TranscriptWatch(
                call,
                request,
                created,
                micros,
                events.stream()
                        .filter(event -> event.getKv().getModRevision() <= revision)
                        .toList(),
                Math.min(seenRevision, revision));
    }

    /**
     * Returns this watch with only the events after {@code revision}, as if the client had listed at that revision and
     * watched from there.
     */
    TranscriptWatch after(long revision) {
        return new TranscriptWatch(
                call,
                request.toBuilder().setStartRevision(revision + 1).build(),
                created.toBuilder()
                        .setHeader(created.getHeader().toBuilder().setRevision(revision))
                        .build(),
                micros,
                events.stream()
                        .filter(event -> event.getKv().getModRevision() > revision)
                        .toList(),
                seenRevision);
    }

    private static WatchCreateRequest onlyCreate(Transcript.Call call) throws InvalidProtocolBufferException {
        List<WatchCreateRequest> creates = new ArrayList<>();
        for (Transcript.Entry entry : call.ofKind("req")) {
            WatchRequest request = WatchRequest.parseFrom(entry.message());
            if (request.hasCreateRequest()) {
                creates.add(request.getCreateRequest());
            }
        }
        if (creates.size() != 1) {
            throw new IllegalArgumentException(
                    "call " + call.number() + " has " + creates.size() + " watches, not one");
        }
        return creates.get(0);
    }
}
