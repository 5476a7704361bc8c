package io.quorlite.systemtests.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens {@code node-agent ui} in a browser with one node, with three, after one is killed, and after the queried node
 * is killed.
 */
@Full
@RealTime
class StatusPageTest {
    /** An optional folder for screenshots of the page. */
    private static final String PICTURES = System.getenv().getOrDefault("PAGE_PICTURES", "");

    @TempDir
    Path profile;

    @Test
    void pageShowsClusterHealthAndEvents() throws Exception {
        assumeTrue(Commands.has(HeadlessBrowser.PROGRAM), "no " + HeadlessBrowser.PROGRAM + " to open the page in");
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode n1 = cluster.node(1);
            n1.init();
            RunningCommand served = n1.begin("ui");
            try (HeadlessBrowser browser = HeadlessBrowser.start(profile)) {
                look(cluster, browser, address(served));
            } finally {
                served.killSparingNode();
            }
        }
    }

    private static String address(RunningCommand served) throws Exception {
        Waiting.until(
                "an address", Duration.ofSeconds(60), () -> served.output().contains("#"));
        return served.output().strip().replaceAll("(?s).*(http://\\S+)$", "$1");
    }

    private static void look(AgentCluster cluster, HeadlessBrowser browser, String address) throws Exception {
        AgentNode n1 = cluster.node(1);
        browser.open(address);
        browser.awaitText("Healthy", "0 nodes of 1", "n1", "leader", "n1 started");
        browser.awaitText("Version", "Free disk space", "Fsyncs over 128 ms");
        showsBackups(browser);
        showsKeysAsText(n1, browser);

        // Make every poll return all events. Overlapping requests, as after a tab switch, also return duplicates.
        browser.evaluate("{ const ask = window.fetch; window.fetch = (path, how) =>"
                + " ask(path.replace(/after=.*/, 'after=0'), how); } ''");
        cluster.node(2).joinBy(n1);
        cluster.node(3).joinBy(n1);
        browser.awaitText("Healthy", "1 node of 3", "n2 joined", "n3 joined");
        assertThat(browser.text()).containsOnlyOnce("n1 started");

        cluster.node(3).kill();
        browser.awaitText("Degraded", "Start n3, or remove and replace the failed node", "n3 is unreachable");
        browser.awaitText("n3 is not counted: no response");
        assertThat(browser.evaluate("document.querySelector('#members .down').innerText"))
                .contains("n3", "voter", "down", "not reachable");
        assertThat(browser.text()).doesNotContain("Invalid", "undefined", "NaN");
        assertThat(browser.errors()).isEmpty();
        picture(browser, "lost");

        n1.kill();
        browser.awaitText("No response", "The node agent is not running on this host");
        n1.ok("start");
        browser.awaitText("Degraded");
        assertThat(browser.requests())
                .allSatisfy(asked -> assertThat(asked).startsWith(address.replaceAll("/ui#.*", "/")));

        browser.open("about:blank");
        browser.open(address.replaceAll("#.*", ""));
        browser.awaitText("No response", "access key is missing or wrong");
    }

    private static void showsKeysAsText(AgentNode node, HeadlessBrowser browser) throws Exception {
        KVGrpc.newBlockingStub(node.channel())
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("/<img src=x>/key"))
                        .build());
        browser.awaitText("Size with history", "/<img src=x>/");
        assertThat(browser.evaluate("String(document.querySelectorAll('#top img').length)"))
                .isEqualTo("0");
    }

    /** Replaces parts of the node's responses, because a test cannot make a disk slow or wait for an old backup. */
    private static void showsBackups(HeadlessBrowser browser) throws Exception {
        assertThat(browser.evaluate("document.getElementById('backups').innerText"))
                .contains("Last scheduled backup", "Continuous backup\noff");
        browser.evaluate("""
                window.real = window.fetch;
                window.shipped = { target: 's3://backups/<b>site</b>', node: 'n1', revision: '0', pendingSeconds: '3' };
                window.fetch = async (path, how) => {
                  const reply = await window.real(path, how);
                  if (path !== '/v1/status') return reply;
                  const status = await reply.json();
                  status.backup = { lastSuccess: '2027-01-05T11:31:00Z', ageSeconds: '10800', node: 'n1', sizeBytes: '5000000' };
                  status.continuousBackup = window.shipped;
                  status.members[0].fsyncs = { windowSeconds: 600, total: 2000, slow: 31, slowMillis: 128 };
                  return Response.json(status);
                }; ''
                """);
        browser.awaitText("3 h ago", "starting", "s3://backups/<b>site</b>", "none yet", "31 of 2,000 in 10 min");
        browser.evaluate("""
                Object.assign(window.shipped, { earliest: '2026-12-29T09:00:00Z', latest: '2027-01-05T14:31:07.250Z',
                  revision: '12345', pendingSeconds: '200', failure: 'connection refused' }); ''
                """);
        browser.awaitText("failing", "2026-12-29 09:00:00 UTC", "2027-01-05 14:31:07 UTC", "revision 12,345");
        picture(browser, "one");
        browser.evaluate("window.fetch = window.real; ''");
    }

    private static void picture(HeadlessBrowser browser, String name) throws Exception {
        if (!PICTURES.isEmpty()) {
            Path folder = Files.createDirectories(Path.of(PICTURES));
            browser.screenshot(folder.resolve(name + ".png"), 1200, false);
            browser.screenshot(folder.resolve(name + "-dark.png"), 1200, true);
            browser.screenshot(folder.resolve(name + "-phone.png"), 390, false);
        }
    }
}
