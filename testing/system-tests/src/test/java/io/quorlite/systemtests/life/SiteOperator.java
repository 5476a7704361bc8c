package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.systemtests.life.SiteHost.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An operator who follows the product's messages, and takes a random one of several offered choices. The operator knows
 * which hosts serve, and from the manual how to set up a blank host. The operator remembers nothing about an
 * interrupted recovery, and never removes a setting. Not thread-safe.
 */
final class SiteOperator {
    static final String FORCE_SINGLE = "recover force-single --i-accept-data-loss";

    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** How long a node may try to reach a quorum before the operator intervenes. */
    private static final Duration QUORUM_WAIT = Duration.ofSeconds(8);

    /** The number of times that the operator had to act. */
    int interventions;

    /** The output of the salvages since the latest verdict. */
    String salvages = "";

    final RestoreDialogs restores;

    private final SiteClient client;
    private final Site site;
    private final StoredWrites stored;
    private final WriteLedger ledger;
    private final Random random;
    private int polls;

    SiteOperator(SiteClient client, Random random) {
        this.client = client;
        site = client.site();
        ledger = client.ledger();
        stored = client.stored();
        this.random = random;
        restores = new RestoreDialogs(site, ledger, stored, random);
    }

    /** Heals the site across a write, because a node from an image has the image's backup status until it uploads. */
    void healAndWrite() throws Exception {
        client.await("a write after the recovery", Duration.ofMinutes(2), () -> {
            heal();
            ledger.write(SiteClient.node(site.first()).store());
            return true;
        });
        heal();
    }

    /** Acts until all nodes serve as voters of one cluster, and the backup is up to date. */
    void heal() throws Exception {
        for (long start = System.nanoTime(); System.nanoTime() - start < LIMIT.toNanos(); Thread.sleep(300)) {
            interventions += site.finishPowerCut() ? 1 : 0;
            for (SiteHost host : site.hosts) {
                if (host.run() == null && !isBlank(host)) {
                    host.start();
                }
            }
            List<SiteHost> ready = site.hosts.stream().filter(SiteHost::isReady).toList();
            assertThat(ready.stream()
                            .map(SiteHost::node)
                            .filter(Objects::nonNull)
                            .map(node -> node.store().status().clusterId())
                            .distinct())
                    .as("the clusters that serve")
                    .hasSizeLessThan(2);
            for (SiteHost host : ready) {
                Node node = host.node();
                assertThat(node != null && node.store().revision() == 1 && !ledger.owed.isEmpty())
                        .as(host.name + " serves an empty cluster")
                        .isFalse();
            }
            if (ready.size() == site.hosts.size() && isSettled()) {
                site.cutPowerAfter(0);
                if (!site.finishPowerCut()) {
                    return;
                }
                interventions++;
            }
            for (SiteHost host : site.hosts) {
                if (attend(host, ready)) {
                    interventions++;
                    break;
                }
            }
        }
        site.hosts.forEach(host -> host.command("status"));
        throw new AssertionError("following the advice has not led to a healthy cluster");
    }

    private static boolean isBlank(SiteHost host) {
        return !host.replica && Files.notExists(host.volume);
    }

    private boolean isSettled() throws InterruptedException {
        List<Node> nodes = site.hosts.stream()
                .map(SiteHost::node)
                .filter(node -> node != null
                        && (!site.continuous || isUploaded(node))
                        && node.store().members().stream()
                                        .filter(member -> !member.learner())
                                        .count()
                                == site.hosts.size())
                .toList();
        try {
            if (nodes.size() < site.hosts.size()) {
                return false;
            }
            for (Node node : nodes) {
                var unused = WriteLedger.servedBy(node.store());
            }
            return true;
        } catch (ExecutionException | SQLException | DatastoreException e) {
            site.note("a read has failed: " + e);
            return false;
        }
    }

    static boolean isUploaded(Node node) {
        ContinuousStatus backup = ContinuousStatus.of(node.store().system(), Instant.now());
        return backup != null
                && backup.failure() == null
                && backup.earliest() != null
                && backup.revision() == node.store().revision();
    }

    /** Reads a host's messages, and returns whether the operator has acted on them. */
    private boolean attend(SiteHost host, List<SiteHost> ready) throws Exception {
        NodeThread run = host.run();
        SiteHost member = ready.stream().filter(one -> one != host).findFirst().orElse(null);
        if (run == null) {
            return isBlank(host) && setUp(host, member);
        }
        String message = run.output.toString();
        if (!run.isAlive()) {
            return afterExit(host, message, member);
        }
        if (run.node() == null) {
            return chooseBootstrap(message);
        }
        if (run.age().compareTo(QUORUM_WAIT) < 0) {
            return false;
        }
        return ready.contains(host) ? followStatus(host) : member == null && forceSingle(host);
    }

    private boolean afterExit(SiteHost host, String message, @Nullable SiteHost member) throws Exception {
        site.warnings.add(message);
        if (message.contains("the cluster has lost committed writes")) {
            chooseHistory(host, message, member);
            return true;
        }
        if (member == null
                && !find("SALVAGE|recover |restore |No node found", message).isEmpty()
                && site.hosts.stream().anyMatch(one -> one.node() != null || isStarting(one))) {
            return false; // the advice depends on whether the other nodes form a quorum
        }
        site.note(host.name + " has exited: " + message);
        host.stop();
        if (message.contains("No node found")) {
            return setUp(host, member);
        }
        if (member != null
                && !find("join --reset|Repeat the join|remove this member", message)
                        .isEmpty()) {
            replace(host, member);
        } else if (member == null && message.toLowerCase(Locale.ROOT).contains("salvage")) {
            salvage(host);
        } else if (member == null
                && !find("(node-agent|quorlite) restore", message).isEmpty()) {
            restores.restoreStopped(host, site.target.toString(), null);
        } else {
            Thread.sleep(1_000); // the supervisor restarts the node
        }
        return true;
    }

    /** Keeps either the writes of a member that has stopped after another's rollback, or the cluster's. */
    private void chooseHistory(SiteHost host, String message, @Nullable SiteHost member) throws Exception {
        site.note(host.name + " has exited: " + message);
        host.stop();
        if (member != null && random.nextBoolean()) {
            ledger.disksLost(site.allBut(host));
            replace(host, member);
        } else {
            SiteHost.stopAll(site.hosts);
            ledger.disksLost(List.of(host));
            site.resetAllBut(host); // first, because a power cut would restart them as a quorum of the old cluster
            host.command(FORCE_SINGLE);
        }
    }

    private static boolean isStarting(SiteHost host) {
        NodeThread run = host.run();
        return run != null && run.isAlive() && run.age().compareTo(QUORUM_WAIT) < 0;
    }

    private boolean setUp(SiteHost host, @Nullable SiteHost member) throws Exception {
        if (member != null) {
            replace(host, member);
            return true;
        }
        if (site.hosts.stream().anyMatch(one -> Files.exists(one.data.resolve("config.yaml")))) {
            return false;
        }
        restores.restoreStopped(host, site.target.toString(), null);
        return true;
    }

    private void replace(SiteHost host, SiteHost member) throws IOException {
        Node node = member.node();
        if (node != null
                && node.store().members().stream().anyMatch(one -> one.name().equals(host.name))) {
            member.command("remove-node --yes " + host.name);
        }
        if (host.replica) {
            FileTrees.delete(host.volume);
            return;
        }
        for (MatchResult token :
                find("nat1_\\S+", member.command("add-node -o quiet").text())) {
            Reply reply = host.command("join --reset --yes " + token.group() + host.identity());
            for (MatchResult advice : find("To cancel that join: .* (remove-node \\S+)", reply.text())) {
                member.command(advice.group(1) + " --yes");
            }
        }
    }

    private boolean followStatus(SiteHost host) throws Exception {
        Node node = host.node();
        String status = node == null || ++polls % 5 != 0 ? "" : node.cluster().toString();
        if (site.hosts.size() == 1 && status.contains("salvage")) {
            salvage(host);
            return true;
        }
        for (MatchResult advice : find("To bring that data back: node-agent (restore .*? --other-cluster)", status)) {
            restores.restoreRunning(host, advice.group(1), Set.of());
            return true;
        }

        return false;
    }

    private boolean forceSingle(SiteHost survivor) throws Exception {
        if (site.hosts.size() == 1
                || site.hosts.stream().anyMatch(one -> one != survivor && (one.node() != null || isStarting(one)))
                || !survivor.command("status").text().contains("help recover")) {
            return false;
        }
        SiteHost.stopAll(site.hosts);
        if (survivor.command(FORCE_SINGLE).exitCode() == 0) {
            site.resetAllBut(survivor);
        }
        return true;
    }

    /**
     * Stops all nodes, and forces a new cluster on the node that the comparison accepts, beginning with {@code tried}.
     * Returns the owed writes that the compared nodes have applied.
     */
    Set<String> forceBestNode(SiteHost tried) throws Exception {
        SiteHost.stopAll(site.hosts);
        List<SiteHost> compared = new ArrayList<>(site.hosts);
        SiteHost chosen = tried;
        for (int attempt = 0; attempt < 2 * site.hosts.size(); attempt++) {
            Set<String> applied = new TreeSet<>();
            StringBuilder command = new StringBuilder(FORCE_SINGLE);
            for (SiteHost host : compared) {
                applied.addAll(stored.appliedOn(host));
                command.append(host == chosen ? "" : " --compare " + host.data);
            }
            ledger.disksLost(compared);
            Reply reply = chosen.command(command.toString());
            if (reply.exitCode() == 0) {
                site.resetAllBut(chosen);
                applied.retainAll(ledger.owed);
                return applied;
            }
            for (SiteHost other : site.allBut(chosen)) {
                if (reply.text().contains("Recover on " + other.name + " instead")) {
                    chosen = other;
                } else if (!find("(?s)Refused: " + other.name + ".*leave the other node out", reply.text())
                        .isEmpty()) {
                    compared.remove(other);
                }
            }
        }
        throw new AssertionError("following the advice of force-single has not led to a node");
    }

    /** Runs the command even if a replica advises its environment variable, which one JVM cannot set per node. */
    void salvage(SiteHost host) throws Exception {
        SiteHost.stopAll(site.hosts);
        Reply reply = host.command("recover salvage --i-accept-data-loss");
        salvages += reply.text();
        if (reply.exitCode() == 0) {
            site.resetAllBut(host);
        } else if (reply.text().contains("restore")) {
            restores.restoreStopped(host, site.target.toString(), null);
        }
    }

    private boolean chooseBootstrap(String message) throws Exception {
        List<MatchResult> choices =
                find("To restore (?:timeline \\d+|(that point)) .*? set (\\S+)=(t(\\d+)\\S+)\\.", message);
        if (choices.isEmpty()) {
            return false;
        }
        MatchResult choice = choices.get(random.nextInt(choices.size()));
        site.note("the operator follows: " + choice.group());
        Set<String> chosen = stored.inTimeline(choice.group(4));
        ledger.named(stored.inTimelinesOf(message), chosen);
        ledger.named(choice.group(1) == null ? Set.of() : chosen, Set.of());
        SiteHost.stopAll(site.hosts);
        site.settings.put(choice.group(2), choice.group(3));
        return true;
    }

    static List<MatchResult> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().toList();
    }
}
