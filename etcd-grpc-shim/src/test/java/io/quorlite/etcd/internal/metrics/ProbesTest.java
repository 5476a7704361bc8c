package io.quorlite.etcd.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.server.internal.http.HttpReply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ProbesTest {
    private final FakeProbeSource source = new FakeProbeSource();
    private final Probes probes = new Probes(source, "3.7.1", "3.7.0");

    @Test
    void healthyResponseMatchesEtcd() {
        assertThat(get("/health")).isEqualTo(HttpReply.plain("{\"health\":\"true\",\"reason\":\"\"}"));
    }

    @Test
    void unhealthyResponseGivesReason() {
        source.leader = false;
        assertThat(get("/health"))
                .isEqualTo(HttpReply.error(503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}"));

        source.alarms = List.of("NOSPACE");
        assertThat(get("/health"))
                .isEqualTo(HttpReply.error(503, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}"));
        assertThat(get("/health", Map.of("exclude", List.of("NOSPACE"))).body()).contains("RAFT NO LEADER");

        source.alarms = List.of();
        source.leader = true;
        source.linearizableFailure = new DatastoreException(DatastoreException.Kind.TIMEOUT, "");
        assertThat(get("/health"))
                .isEqualTo(HttpReply.error(
                        503, "{\"health\":\"false\",\"reason\":\"RANGE ERROR:etcdserver: request timed out\"}"));
    }

    @Test
    void serializableProbesSucceedWithoutLeader() {
        source.leader = false;
        source.linearizableFailure = new DatastoreException(DatastoreException.Kind.NO_LEADER, "");

        assertThat(get("/health", Map.of("serializable", List.of("true"))).status())
                .isEqualTo(200);
        assertThat(get("/livez")).isEqualTo(HttpReply.ok("ok\n"));
    }

    @Test
    void stallFailsReadinessButNotLiveness() {
        source.impairments =
                List.of(new Impairment(Impairment.Kind.DISK_STALLED, 0, Duration.ZERO, "its disk is stalled"));

        assertThat(get("/readyz").status()).isEqualTo(503);
        assertThat(get("/readyz").body()).contains("[-]linearizable_read failed: its disk is stalled");
        assertThat(get("/health").status()).isEqualTo(503);
        assertThat(get("/health", Map.of("serializable", List.of("true"))).status())
                .isEqualTo(200);
        assertThat(get("/livez")).isEqualTo(HttpReply.ok("ok\n"));
    }

    @Test
    void stuckMemberFailsLiveness() {
        source.impairments = List.of(new Impairment(Impairment.Kind.STUCK, 0, Duration.ZERO, "it is stuck"));

        assertThat(get("/livez").status()).isEqualTo(503);
        assertThat(get("/livez").body()).contains("it is stuck");
    }

    @Test
    void blockedPortIsNamedWithoutFailingReadiness() {
        source.impairments =
                List.of(new Impairment(Impairment.Kind.PORT_BLOCKED, 2, Duration.ZERO, "cannot connect to n2"));

        assertThat(get("/readyz")).isEqualTo(HttpReply.ok("ok\n"));
        assertThat(get("/readyz", Map.of("verbose", List.of(""))).body())
                .contains("[!]peer_link: cannot connect to n2\n");
    }

    @Test
    void listsChecksIfVerbose() {
        assertThat(get("/readyz")).isEqualTo(HttpReply.ok("ok\n"));
        assertThat(get("/readyz", Map.of("verbose", List.of("")))).isEqualTo(HttpReply.ok("""
                        [+]data_corruption ok
                        [+]serializable_read ok
                        [+]linearizable_read ok
                        [+]non_learner ok
                        ok
                        """));
    }

    @Test
    void listsChecksIfOneFails() {
        source.linearizableFailure = new DatastoreException(DatastoreException.Kind.NO_LEADER, "");

        assertThat(get("/readyz")).isEqualTo(HttpReply.error(503, """
                        [+]data_corruption ok
                        [+]serializable_read ok
                        [-]linearizable_read failed: etcdserver: no leader
                        [+]non_learner ok
                        """));
        assertThat(get("/readyz", Map.of("exclude", List.of("linearizable_read", "no_such_check"))))
                .isEqualTo(HttpReply.ok("ok\n"));
    }

    @Test
    void servesIndividualChecks() {
        source.learner = true;
        source.alarms = List.of("CORRUPT");

        assertThat(get("/readyz/non_learner"))
                .isEqualTo(HttpReply.error(503, "[-]non_learner failed: not supported for learner\n"));
        assertThat(get("/readyz/data_corruption"))
                .isEqualTo(HttpReply.error(503, "[-]data_corruption failed: alarm activated: CORRUPT\n"));
        assertThat(get("/readyz/linearizable_read")).isEqualTo(HttpReply.ok("ok\n"));
        assertThat(probes.byPath()).doesNotContainKey("/livez/linearizable_read");
    }

    @Test
    void reportsVersion() {
        assertThat(get("/version"))
                .isEqualTo(
                        HttpReply.json("{\"etcdserver\":\"3.7.1\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}"));
    }

    private HttpReply get(String path) {
        return get(path, Map.of());
    }

    private HttpReply get(String path, Map<String, List<String>> query) {
        return Objects.requireNonNull(probes.byPath().get(path), path)
                .handle(query)
                .join();
    }
}
