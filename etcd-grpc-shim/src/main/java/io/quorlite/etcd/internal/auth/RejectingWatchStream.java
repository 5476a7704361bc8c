package io.quorlite.etcd.internal.auth;

import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.function.LongSupplier;

/**
 * The watch stream for a client whose auth token is unknown or expired. As in etcd, each watch is rejected
 * individually, which makes etcd's client fetch a new token and watch again. If the whole gRPC stream were rejected,
 * the client would stop retrying.
 *
 * @param revision supplies the store's revision for response headers
 */
record RejectingWatchStream(WatchSink sink, LongSupplier revision) implements WatchStream {
    @Override
    public void create(WatchRequest request) {
        sink.denied(WatchMessage.NO_WATCH, StatusMapper.INVALID_TOKEN.asRuntimeException(), revision.getAsLong());
    }

    @Override
    public void cancel(long watchId) {}

    @Override
    public void requestProgress() {}

    @Override
    public void sinkReady() {}

    @Override
    public void close() {}
}
