package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.internal.support.DaemonThreads;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * An HTTP client whose blocked calls end after an interrupt, a close or a stall. A socket's timeout covers only reads,
 * and a socket ignores interrupts, so a watchdog thread aborts the connection. Thread-safe.
 */
final class WatchedHttpClient implements SdkHttpClient {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long closing a response may read the rest of its body, which keeps the connection usable. */
    private static final Duration DRAIN_MAX = Duration.ofSeconds(1);

    private final SdkHttpClient client;
    private final Duration stall;
    private final Set<Exchange> blocked = ConcurrentHashMap.newKeySet();
    private final Thread watchdog = DaemonThreads.create("s3-watchdog", this::watch);
    private volatile boolean idle;
    private volatile boolean closed;

    WatchedHttpClient(SdkHttpClient client, Duration stall) {
        this.client = client;
        this.stall = stall;
        watchdog.start();
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new Exchange(request);
    }

    @Override
    public String clientName() {
        return client.clientName();
    }

    private void watch() {
        while (!closed) {
            idle = true;
            if (blocked.isEmpty()) {
                LockSupport.park();
            }
            idle = false;
            LockSupport.parkNanos(CHECK_NANOS);
            blocked.forEach(Exchange::abortIfStuck);
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(watchdog);
        blocked.forEach(Exchange::abort);
        client.close();
    }

    private interface Blocking<T> {
        T run() throws IOException;
    }

    /** One request and the body of its response. */
    private final class Exchange implements ExecutableHttpRequest {
        private final ExecutableHttpRequest request;
        private volatile Thread caller = Thread.currentThread();
        private volatile long progressNanos;
        private volatile Duration timeout = stall;
        private volatile boolean stalled;

        Exchange(HttpExecuteRequest original) {
            HttpExecuteRequest.Builder watched = HttpExecuteRequest.builder().request(original.httpRequest());
            original.contentStreamProvider()
                    .ifPresent(body -> watched.contentStreamProvider(() -> new RequestBodyStream(body.newStream())));
            request = client.prepareRequest(watched.build());
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            HttpExecuteResponse response = watched(request::call);
            return HttpExecuteResponse.builder()
                    .response(response.httpResponse())
                    .responseBody(response.responseBody()
                            .map(body -> AbortableInputStream.create(new ResponseBodyStream(body), body))
                            .orElse(null))
                    .build();
        }

        private <T> T watched(Blocking<T> action) throws IOException {
            caller = Thread.currentThread();
            progressNanos = System.nanoTime();
            blocked.add(this);
            try {
                if (closed) {
                    throw new IllegalStateException(
                            "the S3 client is closed"); // an unchecked exception, so that the SDK does not retry
                }
                if (idle) {
                    LockSupport.unpark(watchdog);
                }
                return action.run();
            } catch (IOException | RuntimeException e) {
                if (stalled) {
                    throw new SocketTimeoutException("no progress for " + timeout);
                }
                throw e;
            } finally {
                blocked.remove(this);
            }
        }

        void abortIfStuck() {
            if (System.nanoTime() - progressNanos > timeout.toNanos()) {
                stalled = true;
            }
            if (stalled || caller.isInterrupted()) {
                abort();
            }
        }

        @Override
        public void abort() {
            request.abort();
        }

        /**
         * A request body that counts each read as progress, because the HTTP client reads more only after the socket
         * has accepted the previous bytes.
         */
        private final class RequestBodyStream extends FilterInputStream {
            RequestBodyStream(InputStream body) {
                super(body);
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                progressNanos = System.nanoTime();
                return in.read(buffer, offset, length);
            }
        }

        private final class ResponseBodyStream extends FilterInputStream {
            ResponseBodyStream(InputStream body) {
                super(body);
            }

            @Override
            public int read() throws IOException {
                return watched(in::read);
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return watched(() -> in.read(buffer, offset, length));
            }

            @Override
            public void close() {
                timeout = DRAIN_MAX;
                try {
                    var unused = watched(() -> {
                        in.close();
                        return true;
                    });
                } catch (IOException | RuntimeException e) {
                    abort(); // ignore the error: the caller has already read what it needs
                }
            }
        }
    }
}
