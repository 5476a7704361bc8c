package io.quorlite.etcd.internal.service;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.internal.codec.WatchEncoder;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.server.internal.flow.ClientConnection;
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.server.internal.flow.EncodedReplyMarshaller;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** etcd's Watch service. Its responses are pre-encoded {@link EncodedReply} objects. Thread-safe. */
public final class WatchService implements BindableService {
    /**
     * The bytes that may be queued for one watch client. Above this limit, the client's watches get no live events, and
     * later read the missed events from the key-value history.
     */
    public static final long QUEUE_BYTES_MAX = 4L << 20;

    static final int STALLED_CHECKS = 2;

    /**
     * The status that closes the watch stream of a client that has stopped reading. Clients resume their watches after
     * UNAVAILABLE; any other code would end the watches permanently.
     */
    private static final Status UNREAD = Status.UNAVAILABLE.withDescription(
            "etcdserver: the watch stream was closed because the client is not reading its events and"
                    + " watch memory is low; resume from the last event received");

    private final Function<WatchSink, WatchStream> store;
    private final WatchEncoder encoder;
    private final long queueBytesMax;
    private final Set<WatchCall> open = ConcurrentHashMap.newKeySet();
    private final WatchMemory memory;

    /**
     * Creates etcd's Watch service.
     *
     * @param queueBytesMax the bytes that may be queued for one client; above this limit, its watches read the missed
     *     events from the key-value history later
     * @param queuesBytesMax the bytes that may be queued for all clients together
     */
    public WatchService(
            Function<WatchSink, WatchStream> store, WatchEncoder encoder, long queueBytesMax, long queuesBytesMax) {
        this.store = store;
        this.encoder = encoder;
        this.queueBytesMax = queueBytesMax;
        this.memory = new WatchMemory(queuesBytesMax, () -> open.forEach(WatchCall::resume));
    }

    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<WatchRequest, EncodedReply> method = WatchGrpc.getWatchMethod().toBuilder(
                        WatchGrpc.getWatchMethod().getRequestMarshaller(), EncodedReplyMarshaller.INSTANCE)
                .build();
        return EncodedReplyMarshaller.service(
                WatchGrpc.getServiceDescriptor(), List.of(ServerMethodDefinition.create(method, this::watch)));
    }

    private ServerCall.Listener<WatchRequest> watch(ServerCall<WatchRequest, EncodedReply> call, Metadata headers) {
        WatchCall watch =
                new WatchCall(call, ClientConnection.loopOf(call), encoder, queueBytesMax, memory, store, open::remove);
        open.add(watch);
        watch.start(headers);
        return watch;
    }

    /**
     * Frees memory held for watch clients that have stopped reading; must be called once a second. A client counts as
     * stalled if it has read nothing during {@link #STALLED_CHECKS} consecutive calls of this method. While the shared
     * memory for queued events is low, closes the streams of stalled clients, largest queue first. Those clients resume
     * after the last event they read.
     */
    public void closeStalledStreams() {
        List<Stalled> stalled = open.stream()
                .filter(watch -> watch.queue().checkStall() >= STALLED_CHECKS)
                .map(watch -> new Stalled(watch, watch.queue().bytes()))
                .sorted(Comparator.comparingLong(Stalled::bytes).reversed())
                .toList();
        for (Stalled client : stalled) {
            if (!memory.isLow()) {
                break;
            }
            client.watch().close(UNREAD);
        }
    }

    /**
     * A watch stream whose client has stopped reading.
     *
     * @param bytes the size of the stream's queued responses when the stall was detected
     */
    private record Stalled(WatchCall watch, long bytes) {}

    public long queuedBytes() {
        return memory.bytes();
    }

    /**
     * Closes all watch streams with the "server stopped" status. A watch stream never completes by itself, so it would
     * otherwise delay the server's shutdown.
     */
    public void stop() {
        for (WatchCall watch : open) {
            watch.close(StatusMapper.STOPPED);
        }
    }
}
