package io.quorlite.node.internal.cluster.join;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.cluster.join.Endpoints.Connected;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.AdminResponse;
import io.quorlite.node.internal.support.http.Connections;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The joining node's side of the join protocol. It connects to a member and verifies the member's certificate before
 * sending the token's secret. If the response is lost or the cluster has no leader, it retries until the timeout. Each
 * retry has the same public key, so that the cluster recognizes the node. The methods block.
 */
public final class JoinExchange {
    private static final long RETRY_MILLIS = 500;

    private final JoinToken token;
    private final InstantSource clock;
    private final Consumer<PeerAddress> reached;

    /**
     * Creates the client for one join.
     *
     * @param reached called with a member's address after its certificate is verified and before the request is sent
     */
    public JoinExchange(JoinToken token, InstantSource clock, Consumer<PeerAddress> reached) {
        this.token = token;
        this.clock = clock;
        this.reached = reached;
    }

    /** Builds the join request for each attempt, given the current time. */
    @FunctionalInterface
    public interface Requests {
        JoinRequest at(long clockMillis);
    }

    /**
     * Sends the join request, retrying until it is granted, is rejected or times out.
     *
     * @throws AgentException with the cluster's error or the reason for getting no response; {@link ErrorKind#TIMEOUT}
     *     means that the node may have been admitted
     */
    public JoinGrant send(Requests requests, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        AgentException unknown = null;
        while (true) {
            AgentException error;
            try {
                return sendOnce(requests, Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
            } catch (AgentException e) {
                error = e;
            }
            unknown = error.kind() == ErrorKind.TIMEOUT ? error : unknown;
            // If an earlier attempt had an unknown outcome, keep retrying even though no member is reachable now: the
            // cluster may already have admitted this node.
            boolean retry = error.kind() == ErrorKind.TIMEOUT
                    || error.kind() == ErrorKind.NO_LEADER
                    || error.code().equals("BUSY") // conflict with other nodes that are joining concurrently
                    || (error.kind() == ErrorKind.UNREACHABLE && unknown != null);
            if (!retry) {
                throw error.kind() == ErrorKind.UNREACHABLE ? expired().orElse(error) : error;
            }
            if (System.nanoTime() - deadlineNanos > -TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS)) {
                throw unknown != null ? unknown : error;
            }
            pause();
        }
    }

    /**
     * Returns a "token expired" error if the join token has expired by this host's clock, otherwise empty. Called only
     * if no member is reachable, because otherwise the cluster's clock decides, and this host's clock may be ahead.
     */
    private Optional<AgentException> expired() {
        Instant now = clock.instant();
        if (token.expires().getEpochSecond() == 0 || now.isBefore(token.expires())) {
            return Optional.empty();
        }
        return Optional.of(new AgentException(
                ErrorKind.TOKEN,
                "TOKEN_EXPIRED",
                Advice.of(
                        "Token " + token.id() + " expired "
                                + DurationText.format(Duration.between(token.expires(), now))
                                + " ago. Create a new one: ",
                        Step.on("a member", "add-node")),
                "No member was reachable, so the token's expiry was checked against this host's clock, which reads "
                        + now.truncatedTo(ChronoUnit.SECONDS) + "."));
    }

    private JoinGrant sendOnce(Requests requests, Duration timeout) {
        try (Connected connected = new Endpoints(token, clock).connect(timeout)) {
            reached.accept(connected.endpoint());
            return send(connected, requests.at(clock.millis()));
        } catch (AdminResponse.ResponseLostException e) {
            throw unknown(Connections.reason(e.reason()));
        } catch (IOException e) {
            throw unknown(Connections.reason(e));
        }
    }

    private static AgentException unknown(String reason) {
        return new AgentException(
                ErrorKind.TIMEOUT,
                "OUTCOME_UNKNOWN",
                "The connection was lost before the cluster responded (" + reason
                        + "); this node may already have been admitted.",
                "Run the same command again: this node can reuse the token for 10 minutes.");
    }

    private static JoinGrant send(Connected member, JoinRequest request) throws IOException {
        AdminResponse reply = AdminResponse.exchange(
                member.socket().getInputStream(),
                member.socket().getOutputStream(),
                member.endpoint().toString(),
                "POST",
                JoinRequest.PATH,
                Json.write(request),
                Map.of());
        if (!reply.isOk()) {
            throw reply.error().orElseThrow(() -> new IOException("the error response has no details"));
        }
        try {
            return Json.read(reply.body(), JoinGrant.class);
        } catch (RuntimeException e) { // includes a response that lacks a required field
            throw new IOException("the response is not a valid join response", e);
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentException(ErrorKind.INTERRUPTED, "interrupted while joining");
        }
    }
}
