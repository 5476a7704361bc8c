package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.admin.api.EventsCleanupRequest;
import io.quorlite.node.internal.admin.api.EventsStep;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.EventsCleanup;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.http.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code events}: manages Kubernetes events, which can fill the store. */
@Command(name = "events", subcommands = EventsCommand.Clean.class)
public final class EventsCommand extends GroupCommand {
    @Command(name = "clean")
    static final class Clean extends AgentCommand {
        private static final Duration LIMIT = Duration.ofSeconds(120);
        private static final int KEYS_SHOWN_MAX = 5;

        @Option(
                names = "--dry-run",
                description = "Show which events would be deleted, and delete nothing; -o json lists all of them.")
        boolean dryRun;

        @Option(
                names = "--min-ttl-to-keep",
                paramLabel = "TIME",
                description = "Keep events with at least this remaining TTL, such as 5m, and delete those that expire"
                        + " sooner (default: delete all events).")
        @Nullable String minTtlToKeep;

        @Option(names = "--namespace", paramLabel = "NS", description = "Delete only the events of this namespace.")
        @Nullable String namespace;

        @Option(
                names = "--etcd-prefix",
                paramLabel = "PATH",
                description = "The --etcd-prefix of the Kubernetes API servers (default: /registry).")
        @Nullable String prefix;

        @Override
        public ExitCode execute() {
            AdminClient node = AdminClients.open(this);
            ProgressLines progress = new ProgressLines(this);
            EventsCleanupRequest all = new EventsCleanupRequest(dryRun, keptSeconds(), namespace, prefix, null, null);
            if (dryRun) {
                show(steps(node, all, progress), progress);
                return ExitCode.OK;
            }
            EventsCleanupRequest request = all;
            if (!global.yes) {
                EventsCleanupRequest listing =
                        new EventsCleanupRequest(true, all.minTTLToKeepSeconds(), namespace, prefix, null, null);
                Events listed = steps(node, listing, progress);
                if (listed.all.isEmpty()) {
                    show(listed, progress);
                    return ExitCode.OK;
                }
                Confirmation.ask(this, "Delete " + listed.summary() + "?");
                // delete only events up to the revision of the listing that the user confirmed
                request = all.after(listed.revision, null);
            }
            show(steps(node, request, progress), progress);
            return ExitCode.OK;
        }

        private @Nullable Long keptSeconds() {
            return minTtlToKeep == null
                    ? null
                    : (Long) DurationText.parse("--min-ttl-to-keep", minTtlToKeep, "s")
                            .toSeconds();
        }

        /**
         * Sends cleanup requests to the node, one per batch of Kubernetes events, and returns all events that were
         * found or deleted. Events written after the first request are skipped, so the loop terminates.
         */
        private Events steps(AdminClient node, EventsCleanupRequest first, ProgressLines progress) {
            Events events = new Events();
            EventsCleanupRequest request = first;
            while (true) {
                String reply = node.call("POST", EventsCleanup.PATH, request, timeout(LIMIT));
                EventsStep step = Json.read(reply, EventsStep.class);
                events.add(step);
                if (step.next() == null) {
                    progress.endLine();
                    return events;
                }
                String done = request.dryRun() ? "found " : "deleted ";
                progress.inProgress("events", done + events.summary(), events.all.size(), 0);
                request = request.after(
                        request.upToRevision() == null ? step.revision() : request.upToRevision(), step.next());
            }
        }

        private void show(Events events, ProgressLines progress) {
            if (global.output.isMachine()) {
                progress.result(
                        "EventsCleanup",
                        new Result(dryRun, events.revision, events.all.size(), events.bytes, events.all));
            } else if (global.output == OutputForm.QUIET) {
                events.all.forEach(event -> out().println(text(event.key())));
            } else if (events.all.isEmpty()) {
                out().println("No matching events found.");
            } else {
                out().print(events.byNamespace());
                out().println((dryRun ? "Would delete " : "Deleted ")
                        + events.summary()
                        + (dryRun ? ", such as" : "."));
                if (dryRun) {
                    events.all.stream().limit(KEYS_SHOWN_MAX).forEach(event -> out().println("  " + text(event.key())));
                } else {
                    out().println("The next compaction frees their space. To compact now: " + suggest("compact"));
                }
            }
        }

        /**
         * Escapes the etcd key of a Kubernetes event for printing, because a key is untrusted input and may contain
         * terminal control characters.
         */
        private static String text(String key) {
            return Bytes.utf8(key).toString();
        }
    }

    record Result(boolean dryRun, long revision, int count, long bytes, List<EventsStep.Event> events) {}

    /** The Kubernetes events that a series of cleanup requests has found or deleted. */
    private static final class Events {
        private final List<EventsStep.Event> all = new ArrayList<>();
        private long bytes;
        private long revision;

        void add(EventsStep step) {
            revision = revision == 0 ? step.revision() : revision;
            all.addAll(step.events());
            bytes += step.events().stream().mapToLong(EventsStep.Event::bytes).sum();
        }

        String summary() {
            return all.size() + (all.size() == 1 ? " event (" : " events (") + Sizes.format(bytes) + ")";
        }

        TextTable byNamespace() {
            Map<String, long[]> sums = new TreeMap<>();
            for (EventsStep.Event event : all) {
                long[] sum = sums.computeIfAbsent(event.namespace(), name -> new long[2]);
                sum[0]++;
                sum[1] += event.bytes();
            }
            TextTable table = new TextTable("NAMESPACE", "EVENTS", "SIZE");
            sums.forEach((name, sum) -> table.row(Clean.text(name), Long.toString(sum[0]), Sizes.format(sum[1])));
            return table;
        }
    }
}
