package io.quorlite.etcd.internal.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.etcd.internal.codec.RangePartEncoder;
import io.quorlite.etcd.internal.codec.RangePartEncoder.Part;
import io.quorlite.etcd.internal.codec.RangePartEncoder.Progress;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.server.internal.flow.WaitingReads;
import io.quorlite.server.internal.grpc.UnaryReplies;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of etcd's RangeStream RPC, which sends a key range as several messages, all read at the same revision. The
 * next message is read from the store only when the client can accept it. The call therefore buffers one message at a
 * time, and holds no thread or database connection while it waits.
 */
final class RangeStreamCall implements WaitingReads.Read<Part> {
    private final ServerCallStreamObserver<EncodedReply> client;
    private final StoreClient store;
    private final WaitingReads reads;
    private final UnaryReplies replies;
    private final Function<Progress, RangePartEncoder> encoders;
    /** Whether the read of the next part of the range is waiting for the gRPC stream to accept another message. */
    private final AtomicBoolean waiting = new AtomicBoolean();

    // State carried from one response message to the next.
    private Op.Range next;
    private ReadLevel level;
    private Progress progress;
    private @Nullable RangePartEncoder encoder;

    RangeStreamCall(
            ServerCallStreamObserver<EncodedReply> client,
            StoreClient store,
            WaitingReads reads,
            UnaryReplies replies,
            Function<Progress, RangePartEncoder> encoders,
            Op.Range range,
            ReadLevel level) {
        this.client = client;
        this.store = store;
        this.reads = reads;
        this.replies = replies;
        this.encoders = encoders;
        this.next = range;
        this.level = level;
        this.progress = new Progress(0, 0, range.limit() > 0 ? range.limit() : Long.MAX_VALUE);
    }

    /** Starts streaming. Must be called on the thread that received the request. */
    void start() {
        client.setOnCancelHandler(() -> {}); // so that sending after a cancel does not throw
        client.setOnReadyHandler(this::ready);
        read();
    }

    private void ready() {
        if (waiting.compareAndSet(true, false)) {
            read();
        }
    }

    private void read() {
        var unused = reads.run(this).whenComplete(this::send);
    }

    @Override
    public CompletableFuture<Part> attempt() {
        return store.range(next, level, () -> {
            encoder = encoders.apply(progress);
            return encoder;
        });
    }

    @Override
    public long reachedBytes() {
        return encoder == null ? 0 : encoder.sizeBytes();
    }

    @Override
    public boolean isCancelled() {
        return client.isCancelled();
    }

    private void send(@Nullable Part part, @Nullable Throwable failure) {
        if (part == null || client.isCancelled()) {
            if (part != null) {
                part.reply().written();
            } else if (failure != null) {
                replies.fail(client, failure);
            }
            return;
        }
        try {
            client.onNext(part.reply());
        } finally {
            part.reply().written();
        }
        if (part.last() == null) {
            client.onCompleted();
            return;
        }
        next = rangeAfter(part.last(), part.after());
        level = ReadLevel.SERIALIZABLE; // later parts read the same revision, which is already applied here
        progress = part.after();
        waiting.set(true);
        if (client.isReady()) {
            ready();
        }
    }

    private Op.Range rangeAfter(Bytes last, Progress after) {
        Op.Range before = next;
        return new Op.Range(
                new KeyRange(last.successor(), before.keys().to(), false),
                before.revision() > 0 ? before.revision() : after.revision(),
                after.limit() == Long.MAX_VALUE ? 0 : after.limit(),
                before.sortTarget(),
                before.sortOrder(),
                before.keysOnly(),
                false,
                0,
                0,
                0,
                0);
    }
}
