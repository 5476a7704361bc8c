package io.quorlite.systemtests.partial;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Breaks the network between real nodes with the kernel's firewall and traffic shaping. */
@RealTime
class BrokenNetworkIT {
    private static final String FIREWALL =
            "ip netns exec n1 nft 'add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in ";

    @TempDir
    Path folder;

    private Hosts hosts;

    @BeforeEach
    void createHosts() throws Exception {
        hosts = new Hosts(folder);
    }

    @AfterEach
    void removeHosts() throws Exception {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void followersWriteThroughTheLeadersClosedPeerPort() throws Exception {
        hosts.formCluster();

        hosts.require(FIREWALL + "tcp dport 2380 drop'", "nftables is unavailable");

        hosts.assertWrites(2, 10);
        hosts.assertWrites(3, 10);
        assertThat(hosts.awaitStatus(1, "cannot connect to n1 at 10.0.0.1:2380").exitCode())
                .isNotZero();
    }

    @Test
    void largeWritesPassALinkThatDropsLargePackets() throws Exception {
        hosts.formCluster();

        hosts.require(
                "nft 'add table bridge test; add chain bridge test lan { type filter hook forward priority 0; };"
                        + " add rule bridge test lan iifname n1 meta length > 1200 drop;"
                        + " add rule bridge test lan oifname n1 meta length > 1200 drop'",
                "nftables cannot filter a bridge");

        hosts.assertWrites(2, 5_000);
        hosts.assertWrites(3, 5_000);
    }

    @Test
    void nodeJoinsOverSlowLinkWithoutResendsOrElections() throws Exception {
        hosts.init("--snapshot-entries 20 --log-tail-entries 5");
        hosts.run(hosts.join(2));
        hosts.run("for i in $(seq 100); do head -c 20000 /dev/urandom | " + hosts.etcdctl(1, "put key$i") + "; done");
        JsonObject before = status();
        String shaping = " root tbf rate 256kbit burst 4kb latency 2s";
        hosts.require(
                "tc qdisc add dev n3" + shaping + " && tc -n n3 qdisc add dev eth0" + shaping,
                "traffic shaping is unavailable");

        hosts.run(hosts.join(3));

        long sent = Long.parseLong(hosts.run("tc -s qdisc show dev n3 | awk '/Sent/ { print $2 }'"));
        JsonObject after = status(); // the size in the earlier status may lack the last puts
        long data = after.get("dbSizeBytes").getAsLong();
        System.out.println("a join at 256 kbit/s sent " + sent + " bytes for a database of " + data);
        assertThat(sent).isBetween(2_000_000L, data * 13 / 10);
        assertThat(after.get("term")).isEqualTo(before.get("term"));
    }

    @Test
    void clusterMovesToAnotherSubnet() throws Exception {
        hosts.formCluster();
        hosts.run(hosts.etcdctl(1, "put before move"));
        for (int host = 1; host <= 3; host++) {
            hosts.run("ip -n n%1$d address flush dev eth0 && ip -n n%1$d address add 10.9.0.%1$d/24 dev eth0"
                    .formatted(host));
        }
        hosts.awaitStatus(2, "recover set-addresses");

        for (int host = 1; host <= 3; host++) {
            hosts.run(hosts.agent(host, "stop"));
            hosts.run(hosts.agent(host, "recover set-addresses n1=10.9.0.1 n2=10.9.0.2 n3=10.9.0.3"));
            hosts.run(hosts.agent(host, "start --wait none"));
        }

        hosts.run(hosts.agent(3, "status --wait ha --timeout 60s"));
        for (int host = 1; host <= 3; host++) {
            // etcdctl accepts the node's certificate only after the node has renewed it for its new address
            assertThat(hosts.run(hosts.etcdctl(host, "10.9.0.", "--command-timeout 60s --dial-timeout 60s get before")))
                    .contains("move");
        }
        assertThat(hosts.run(hosts.etcdctl(1, "10.9.0.", "member list"))).doesNotContain("10.0.0.");
        assertThat(hosts.run(hosts.agent(2, "add-node"))).contains("10.9.0.2").doesNotContain("10.0.0.");
        hosts.run("timeout 60 bash -c 'until " + hosts.agent(2, "status") + "; do sleep 1; done'");
    }

    private JsonObject status() throws Exception {
        return JsonParser.parseString(hosts.run(hosts.agent(1, "status -o json") + " || true"))
                .getAsJsonObject();
    }
}
