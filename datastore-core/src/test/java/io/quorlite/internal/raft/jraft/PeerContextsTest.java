package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.TransportCluster;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@RealTime
class PeerContextsTest {
    private static final long ONE = 0x11;
    private static final long TWO = 0x22;
    private static final long HOUR_MILLIS = 3_600_000;

    private final TransportCluster cluster = new TransportCluster();
    private final List<String> closed = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private PeerContexts contexts(PeerTransport transport, long stalledMillis) {
        PeerContexts contexts = new PeerContexts(transport, stalledMillis);
        contexts.add((address, connection) -> closed.add(address));
        transport.addListener(contexts);
        return contexts;
    }

    @Test
    void reconnectingMemberKeepsItsLogicalConnection() throws Exception {
        PeerTransport two = cluster.start(TWO);
        PeerContexts contexts = contexts(two, HOUR_MILLIS);
        PeerTransport one = cluster.start(ONE);
        one.keepConnected(List.of(TWO));
        Polling.await("arrived", () -> two.hasConnection(ONE));
        contexts.of(ONE).setAttribute("key", "value");

        two.disconnect(ONE, "the test says so");
        Polling.await("lost", () -> !one.isConnected(TWO) || two.hasConnection(ONE));
        Polling.await("back", () -> two.hasConnection(ONE) && one.isConnected(TWO));

        assertThat(contexts.of(ONE).getAttribute("key")).isEqualTo("value");
        assertThat(closed).isEmpty();
    }

    @Test
    @Full
    void dropsLogicalConnectionOfMemberThatStaysDisconnected() throws Exception {
        PeerTransport two = cluster.start(TWO);
        PeerContexts contexts = contexts(two, HOUR_MILLIS);
        PeerTransport one = cluster.start(ONE);
        TransportCluster.connect(one, TWO);
        contexts.of(ONE).setAttribute("key", "value");

        one.close();

        Polling.await("forgotten", () -> !closed.isEmpty());
        assertThat(closed).containsExactly(MemberIds.text(ONE));
        assertThat(contexts.of(ONE).getAttribute("key")).isNull();
    }

    @Test
    void resetsConnectionWhenResponsesStall() throws Exception {
        PeerContexts contexts = contexts(cluster.start(TWO), 1);
        PeerContexts.MemberConnection connection = contexts.of(ONE);

        connection.began();
        Thread.sleep(10); // longer than this test's stall timeout
        connection.answered();
        connection.began();
        assertThat(closed).isEmpty();
        Thread.sleep(10);
        connection.began();

        Polling.await("begun anew", () -> !closed.isEmpty());
        assertThat(contexts.of(ONE)).isNotSameAs(connection);
    }
}
