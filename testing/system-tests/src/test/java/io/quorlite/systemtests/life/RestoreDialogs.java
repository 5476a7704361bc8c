package io.quorlite.systemtests.life;

import static io.quorlite.systemtests.life.SiteOperator.find;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.systemtests.life.SiteHost.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import org.jspecify.annotations.Nullable;

/** The operator's restores and choices between timelines. Gives up the writes whose loss the product has named. */
record RestoreDialogs(Site site, WriteLedger ledger, StoredWrites stored, Random random) {
    /**
     * Makes {@code host} the first node of a restored cluster.
     *
     * @param wanted the writes of an earlier state that {@code source} selects; null for the latest state
     */
    void restoreStopped(SiteHost host, String source, @Nullable Set<String> wanted) throws Exception {
        SiteHost.stopAll(site.hosts);
        site.resetAllBut(host);
        restore(
                host,
                "restore " + source + (Files.exists(host.data.resolve("config.yaml")) ? "" : host.identity()),
                wanted);
    }

    /** Runs a restore, whose preview names the loss of the running cluster's writes other than {@code wanted}. */
    void restoreRunning(SiteHost host, String command, Set<String> wanted) throws Exception {
        MemberStore store = Objects.requireNonNull(host.node()).store();
        Set<String> replaced = WriteLedger.servedBy(store);
        long revision = store.revision();
        if (restore(host, command, wanted).exitCode() == 0) {
            assertThat(store.revision()).as("the revision after a restore").isGreaterThan(revision);
        }
        if (store.revision() > revision) {
            ledger.named(replaced, wanted);
        }
        ledger.staged.addAll(wanted);
    }

    private Reply restore(SiteHost host, String command, @Nullable Set<String> wanted) throws IOException {
        Set<String> kept = wanted == null ? Set.of() : wanted;
        Map<String, Set<String>> before = stored.byTimeline();
        Reply reply = confirm(host, command + " --yes");
        String timeline = "";
        if (reply.exitCode() != 0 && reply.text().contains("--timeline") && !command.contains("--to-")) {
            List<MatchResult> offered = find("--timeline (\\d+)", reply.text());
            offered = offered.isEmpty() ? find("timeline (\\d+)", reply.text()) : offered;
            String number = offered.get(random.nextInt(offered.size())).group(1);
            kept = stored.inLatestState(number);
            timeline = "--timeline " + number + " ";
            reply = confirm(host, command + " --yes " + timeline);
        }
        for (MatchResult point : find("To restore that point, use (--to-time \".*?\")", reply.text())) {
            kept = Set.of();
            reply = confirm(host, command + " --yes " + timeline + point.group(1));
        }
        site.warnings.add(reply.text());
        for (MatchResult loss : find("The restore drops .*? timeline (\\d+)", reply.text())) {
            ledger.named(before.getOrDefault(loss.group(1), Set.of()), kept);
        }
        return reply;
    }

    /** Runs a restore, and overrides the claim of an earlier one, whose host the operator has stopped. */
    private static Reply confirm(SiteHost host, String command) throws IOException {
        Reply reply = host.command(command);
        return reply.text().contains("has already restored") ? host.command(command + " --others-running") : reply;
    }

    /** Runs one of the commands with which {@code status} offers to end a conflict between timelines. */
    void decide(SiteHost host) throws Exception {
        String status = host.command("status").text();
        List<MatchResult> choices =
                find("(?m)node-agent (restore .* --timeline (\\d+).*|config set .*continues=.*)$", status);
        if (choices.isEmpty()) {
            return;
        }
        MatchResult choice = choices.get(random.nextInt(choices.size()));
        if (choice.group(2) != null) {
            restoreRunning(host, choice.group(1), stored.inLatestState(choice.group(2)));
        } else {
            ledger.named(
                    stored.inTimelinesOf(status),
                    WriteLedger.servedBy(Objects.requireNonNull(host.node()).store()));
            host.command(choice.group(1));
        }
    }
}
