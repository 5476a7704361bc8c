package io.quorlite.internal.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.PeerCounts;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@RealTime
class PeerTrafficTest {
    private static final long ONE = 0x11;
    private static final long TWO = 0x22;
    private static final int PAYLOAD_BYTES = 10_000;

    private final TransportCluster cluster = new TransportCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static PeerCounts of(PeerTransport transport, long memberId) {
        List<PeerCounts> counts = transport.counts(List.of(memberId));
        return counts.isEmpty() ? new PeerTraffic(memberId).counts(false) : counts.get(0);
    }

    private PeerTransport start(long memberId) throws Exception {
        // also sets how often traffic is reported
        return cluster.start(memberId, settings -> settings.silenceTimeoutMillis(400));
    }

    @Test
    void countsRequestAndResponseBytesOnBothSides() throws Exception {
        PeerTransport two = start(TWO);
        two.handle(PeerKinds.LEADER_REQUEST, (from, payload, reply) -> reply.send(payload));
        PeerTransport one = start(ONE);
        TransportCluster.connect(one, TWO);

        one.call(TWO, PeerKinds.LEADER_REQUEST, new byte[PAYLOAD_BYTES], Duration.ofSeconds(60))
                .get();

        for (PeerTransport end : List.of(one, two)) {
            long other = end == one ? TWO : ONE;
            Polling.await("the bytes were told", () -> of(end, other).receivedBytes() > PAYLOAD_BYTES);
            Polling.await("the bytes were told", () -> of(end, other).sentBytes() > PAYLOAD_BYTES);
        }
        assertThat(of(one, TWO).connected()).isTrue();
        assertThat(of(one, TWO).failures()).isZero();
        assertThat(one.counts(List.of(0x33L))).isEmpty();
    }

    @Test
    void measuresRoundTripsUnderContinuousTraffic() throws Exception {
        start(TWO);
        PeerTransport one = start(ONE);
        TransportCluster.connect(one, TWO);

        Polling.await("there was a round trip", () -> {
            one.send(TWO, PeerKinds.SNAPSHOT_FIRST, new byte[1]);
            return of(one, TWO).roundTrips().total() > 1;
        });

        assertThat(of(one, TWO).roundTrips().sumNanos()).isPositive();
    }

    @Test
    void countsFailuresWhileMemberIsDown() throws Exception {
        PeerTransport two = start(TWO);
        PeerTransport one = start(ONE);
        one.keepConnected(List.of(TWO));
        TransportCluster.connect(one, TWO);

        two.close();

        Polling.await("it was tried again", () -> of(one, TWO).failures() > 2);
        assertThat(of(one, TWO).connected()).isFalse();
    }
}
