package io.quorlite.etcd;

import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.function.LongSupplier;

/**
 * The watch stream of a client whose token is unknown or expired. As in etcd, each watch is rejected individually,
 * which makes the client fetch a new token and watch again. The client would give up if the whole stream were rejected.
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
