package io.quorlite.internal.raft.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests calls whose listener {@linkplain ReplyListener#infersSuccess infers their success}. */
@Timeout(120)
@RealTime
class ImpliedSuccessTest {
    private static final long ONE = 0x11;
    private static final long TWO = 0x22;
    private static final int CONFIRMS = 40;
    private static final int REJECTS = 41;
    private static final int CALLS_MAX = 4;
    private static final Duration LONG = Duration.ofSeconds(60);

    private final TransportCluster cluster = new TransportCluster();
    private PeerTransport one;

    private static final class Inferring implements ReplyListener {
        final CompletableFuture<String> outcome = new CompletableFuture<>();
        volatile boolean succeeded;

        @Override
        public boolean infersSuccess() {
            return true;
        }

        @Override
        public boolean hasSucceeded() {
            return succeeded;
        }

        @Override
        public void replied(ByteBuf payload) {
            outcome.complete(payload.toString(UTF_8));
        }

        @Override
        public void failed(PeerUnavailableException failure) {
            outcome.complete(failure.kind().name());
        }
    }

    @BeforeEach
    void connect() throws Exception {
        PeerTransport two = cluster.start(TWO);
        two.handle(CONFIRMS, (from, payload, reply) -> {});
        two.handle(REJECTS, (from, payload, reply) -> reply.send("rejected".getBytes(UTF_8)));
        one = cluster.start(ONE, config -> config.pendingCallsMax(CALLS_MAX));
        TransportCluster.connect(one, TWO);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Inferring call(int kind, Duration timeout) {
        Inferring listener = new Inferring();
        one.call(TWO, kind, FrameBody.of(new byte[1]), timeout.toNanos(), listener);
        return listener;
    }

    /** Waits until the peer has handled all earlier requests, and its responses have arrived. */
    private void roundTrip() throws Exception {
        assertThat(one.call(TWO, REJECTS, new byte[0], LONG).get()).asString().isEqualTo("rejected");
    }

    @Test
    void callerReceivesFailure() throws Exception {
        Inferring confirmed = call(CONFIRMS, LONG);
        Inferring rejected = call(REJECTS, LONG);

        roundTrip();

        assertThat(confirmed.outcome).isNotDone();
        assertThat(rejected.outcome).isCompletedWithValue("rejected");
    }

    @Test
    void succeededCallsDoNotCountAsPending() throws Exception {
        for (int i = 0; i < 3 * CALLS_MAX; i++) {
            Inferring listener = call(CONFIRMS, LONG);
            roundTrip();
            assertThat(listener.outcome).isNotDone();
            listener.succeeded = true;
        }
    }

    @Test
    void lostConnectionLeavesOutcomeUnknownUnlessCallHasSucceeded() throws Exception {
        Inferring succeeded = call(CONFIRMS, LONG);
        Inferring open = call(CONFIRMS, LONG);
        roundTrip();
        succeeded.succeeded = true;

        one.disconnect(TWO, "scripted");

        assertThat(open.outcome.get(60, TimeUnit.SECONDS)).isEqualTo("UNKNOWN");
        one.eventLoop().submit(() -> {}).get();
        assertThat(succeeded.outcome).isNotDone();
    }

    @Test
    void timeoutLeavesOutcomeUnknown() {
        Inferring listener = call(CONFIRMS, Duration.ofMillis(20));

        Polling.await("the call times out", listener.outcome::isDone);

        assertThat(listener.outcome).isCompletedWithValue("UNKNOWN");
    }
}
