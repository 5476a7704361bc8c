package io.quorlite.node.internal.cluster.join;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.internal.support.CertificateDates;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Connections;
import io.quorlite.replication.PeerAddress;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the first of a join token's endpoints that responds and authenticates as a member of the cluster.
 * Attempts run in parallel with staggered starts (as in RFC 8305), so an endpoint that drops packets causes little
 * delay. Not thread-safe.
 */
final class Endpoints {
    private static final long NEXT_AFTER_MILLIS = 250;
    private static final int CONNECT_MILLIS_MAX = 5_000;
    private static final int RESPONSE_MILLIS_MAX = 60_000;
    /**
     * The maximum number of TLS handshake attempts per endpoint. A member closes an unauthenticated connection after
     * ten seconds, or earlier to admit another connection. A new JVM on an overloaded host can need longer for its
     * first handshake, because the handshake loads the TLS classes.
     */
    private static final int HANDSHAKES_MAX = 3;

    private final List<PeerAddress> endpoints;
    private final List<SpkiPin> pins;
    private final long clusterId;
    private final InstantSource clock;

    Endpoints(JoinToken token, InstantSource clock) {
        this.endpoints = token.endpoints();
        this.pins = token.pins();
        this.clusterId = token.clusterId();
        this.clock = clock;
    }

    /** A TLS connection to a member whose certificate has been verified against the join token. */
    record Connected(PeerAddress endpoint, SSLSocket socket) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /** The result of connecting to one endpoint: either a connection or an error. */
    private record Attempt(
            @Nullable Connected connected, @Nullable AgentException refusal) {}

    /**
     * Connects to the join token's endpoints, and returns the first connection whose server certificate is verified.
     *
     * @throws AgentException if no endpoint was reachable and passed verification; if any endpoint failed verification,
     *     that error is reported. No request has been sent in either case.
     */
    Connected connect(Duration timeout) {
        BlockingQueue<Attempt> attempts = new LinkedBlockingQueue<>();
        Connecting connecting = new Connecting(attempts);
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        List<AgentException> errors = new ArrayList<>();
        int started = 0;
        try {
            while (errors.size() < endpoints.size() && System.nanoTime() < deadlineNanos) {
                if (started < endpoints.size()) {
                    connecting.start(endpoints.get(started++));
                }
                long wait = started < endpoints.size() ? NEXT_AFTER_MILLIS : CONNECT_MILLIS_MAX * 4L;
                long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
                Attempt attempt = attempts.poll(Math.max(1, Math.min(wait, left)), TimeUnit.MILLISECONDS);
                if (attempt == null) {
                    continue;
                }
                if (attempt.connected() != null) {
                    return attempt.connected();
                }
                if (attempt.refusal() != null) {
                    errors.add(attempt.refusal());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentException(ErrorKind.INTERRUPTED, "interrupted while connecting");
        } finally {
            connecting.closeLosers();
        }
        throw mostRelevantError(errors);
    }

    /** Runs each connection attempt on its own thread, and closes the connections that the caller does not use. */
    private final class Connecting {
        private final BlockingQueue<Attempt> attempts;
        private boolean finished;

        Connecting(BlockingQueue<Attempt> attempts) {
            this.attempts = attempts;
        }

        void start(PeerAddress endpoint) {
            DaemonThreads.start("join-connect-" + endpoint, () -> done(attempt(endpoint, 1)));
        }

        private synchronized void done(Attempt attempt) {
            if (finished) {
                closeQuietly(attempt);
            } else {
                attempts.add(attempt);
            }
        }

        /**
         * Closes the established connections that the caller did not take. Attempts that are still in progress will
         * close their connections when they complete.
         */
        synchronized void closeLosers() {
            finished = true;
            attempts.forEach(Endpoints::closeQuietly);
        }
    }

    private static void closeQuietly(Attempt attempt) {
        if (attempt.connected() != null) {
            try {
                attempt.connected().close();
            } catch (IOException e) {
                // ignored: the connection is not needed
            }
        }
    }

    private Attempt attempt(PeerAddress endpoint, int number) {
        PinnedTrust trust = new PinnedTrust(pins, clusterId, clock);
        try {
            SSLContext context = TlsContexts.create(null, trust);
            SSLSocket socket = Connections.open(context, endpoint, CONNECT_MILLIS_MAX, CONNECT_MILLIS_MAX);
            socket.setSoTimeout(RESPONSE_MILLIS_MAX);
            return new Attempt(new Connected(endpoint, socket), null);
        } catch (IOException | RuntimeException e) {
            AgentException error = connectError(endpoint, trust, e);
            boolean retry = number < HANDSHAKES_MAX && error.kind() == ErrorKind.UNREACHABLE && wasClosed(e);
            return retry ? attempt(endpoint, number + 1) : new Attempt(null, error);
        }
    }

    /**
     * Returns whether a failed connection attempt may mean that the endpoint accepted the connection and then closed
     * it. Returns false if the attempt timed out or the connection was never established.
     */
    private static boolean wasClosed(Exception failure) {
        return failure instanceof SSLException
                || (failure instanceof SocketException
                        && !(failure instanceof ConnectException || failure instanceof NoRouteToHostException));
    }

    private AgentException connectError(PeerAddress endpoint, PinnedTrust trust, Exception failure) {
        if (trust.presented().isPresent() && !trust.sawPin()) {
            return new AgentException(
                    ErrorKind.IDENTITY,
                    "WRONG_CA",
                    endpoint + " presented CA " + trust.presented().get().brief() + ", but the token expects "
                            + pins.stream().map(SpkiPin::brief).collect(Collectors.joining(" or "))
                            + ". The connection may have been intercepted, or the cluster CA was replaced. Nothing was sent.",
                    Advice.of("If the CA was replaced, create a new token: ", Step.on("a member", "add-node")));
        }
        if (trust.presented().isPresent() && !isBroken(failure)) {
            return new AgentException(
                    ErrorKind.IDENTITY,
                    "TLS",
                    endpoint + " presented a certificate that is not valid: " + certificateProblem(failure)
                            + ". Nothing was sent.",
                    "");
        }
        return new AgentException(
                ErrorKind.UNREACHABLE, "UNREACHABLE", endpoint + " (" + Connections.reason(failure) + ")", "");
    }

    /**
     * Returns whether the handshake failed because the connection broke, which does not imply an invalid certificate.
     */
    private static boolean isBroken(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return false;
            }
            if (cause instanceof EOFException || cause instanceof SocketException) {
                return true;
            }
        }
        return !(failure instanceof SSLException);
    }

    private static String certificateProblem(Throwable failure) {
        String problem = String.valueOf(failure.getMessage());
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                problem = String.valueOf(cause.getMessage());
            }
        }
        return CertificateDates.explain(failure).orElse(problem);
    }

    private AgentException mostRelevantError(List<AgentException> errors) {
        for (AgentException error : errors) {
            if (error.kind() == ErrorKind.IDENTITY) {
                return error;
            }
        }
        String each = errors.isEmpty()
                ? endpoints.stream().map(PeerAddress::toString).collect(Collectors.joining(", ")) + " (timeout)"
                : errors.stream()
                        .map(error -> String.valueOf(error.getMessage()))
                        .collect(Collectors.joining(", "));
        return new AgentException(
                ErrorKind.UNREACHABLE,
                "UNREACHABLE",
                "No member is reachable at the addresses in the token: " + each + ".",
                Advice.of("Check the network, and that a member is running: ", Step.on("a member", "status")));
    }
}
