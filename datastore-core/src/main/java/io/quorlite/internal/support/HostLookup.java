package io.quorlite.internal.support;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Resolves one peer's host name without blocking the event loop. If DNS fails or stalls, the address of the last
 * successful lookup is used, so that a DNS outage does not keep members from reconnecting. At most one lookup runs at a
 * time. Confined to the peer's event loop.
 */
public final class HostLookup {
    /** How long a connection attempt waits for DNS if an earlier address is known. */
    private static final long WAIT_MILLIS = 500;

    private final EventExecutor loop;
    private final Executor threads;
    private final Dns dns;
    private String host = "";
    private @Nullable InetAddress known;
    private @Nullable CompletableFuture<InetAddress> running;

    /** Resolves a host name, and may block for a long time. */
    public interface Dns {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    /** @param threads runs each lookup on a thread of its own, so that a stalled lookup delays no other peer */
    public HostLookup(EventExecutor loop, Executor threads, Dns dns) {
        this.loop = loop;
        this.threads = threads;
        this.dns = dns;
    }

    /** Returns the address of {@code name}. The future completes on the event loop. */
    public CompletableFuture<InetAddress> resolve(String name) {
        if (!name.equals(host)) {
            host = name;
            known = null;
            running = null;
        }
        if (running == null || running.isDone()) {
            running = lookUp(name);
        }
        InetAddress earlier = known;
        if (earlier == null) {
            return running;
        }
        CompletableFuture<InetAddress> result = running.exceptionally(failure -> earlier);
        var unused = loop.schedule(() -> result.complete(earlier), WAIT_MILLIS, TimeUnit.MILLISECONDS);
        return result;
    }

    private CompletableFuture<InetAddress> lookUp(String name) {
        CompletableFuture<InetAddress> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    InetAddress found = dns.resolve(name);
                    onLoop(() -> {
                        known = name.equals(host) ? found : known;
                        result.complete(found);
                    });
                } catch (UnknownHostException e) {
                    onLoop(() -> result.completeExceptionally(
                            new IOException("cannot resolve the peer's host name: " + e.getMessage(), e)));
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // the transport is closed, so the address is no longer needed
        }
    }
}
