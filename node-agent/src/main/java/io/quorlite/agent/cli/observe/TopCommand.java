package io.quorlite.agent.cli.observe;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.TopRoute;
import io.quorlite.node.internal.admin.server.StatusPage;
import io.quorlite.node.internal.observe.activity.ClusterUsage;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code top}: shows the clients and keys that cause the cluster's load and fill its store. */
@Command(name = "top")
public final class TopCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final long REFRESH_MILLIS = 2_000;

    @Option(names = "--limit", paramLabel = "N", description = "The number of rows in each table (default: 5).")
    int limit = 5;

    @Option(
            names = "--sort",
            paramLabel = "COLUMN",
            description = "Sort traffic by requests, bytes or events (default: load, which combines them).")
    ClusterUsage.Order sort = ClusterUsage.Order.LOAD;

    @Option(
            names = "--show",
            split = ",",
            paramLabel = "TABLES",
            description = "Show only these tables: clients, prefixes, space, keys or sql, separated by commas.")
    List<TopTables.Part> show = List.of();

    @Option(names = "--once", description = "Print the tables once, even in a terminal.")
    boolean once;

    @Option(names = "--watch", description = "Repeat until interrupted or until --timeout, even without a terminal.")
    boolean watch;

    @Override
    public ExitCode execute() throws Exception {
        if (limit < 1 || limit > TopRoute.LIMIT_MAX) {
            throw new AgentException(ErrorKind.USAGE, "--limit must be 1 to " + TopRoute.LIMIT_MAX + ", not " + limit);
        }
        if (once && watch) {
            throw new AgentException(ErrorKind.USAGE, "--once and --watch exclude each other; give one of them");
        }
        AdminClient client = AdminClients.open(this);
        boolean redraws = !once && !global.output.isMachine() && Terminal.isInteractive();
        Duration duration = timeout(Duration.ofDays(36_500));
        long startNanos = System.nanoTime();
        ExitCode last = show(fetch(client), redraws);
        while ((watch || redraws) && !isOutputClosed()) {
            long leftMillis =
                    duration.minusNanos(System.nanoTime() - startNanos).toMillis();
            if (leftMillis < REFRESH_MILLIS) {
                break;
            }
            TimeUnit.MILLISECONDS.sleep(REFRESH_MILLIS);
            try {
                last = show(fetch(client), redraws);
            } catch (AgentException e) {
                last = ExitCode.of(e.kind());
                err().println(hint(e.text())); // keep watching: the node may come back
                err().flush();
            }
        }
        return last;
    }

    private ClusterUsage fetch(AdminClient client) {
        return client.get(StatusPage.TOP + "?limit=" + limit + "&sort=" + sort, ClusterUsage.class, CALL);
    }

    private ExitCode show(ClusterUsage usage, boolean redraws) {
        if (global.output.isMachine()) {
            printResult("ClusterUsage", usage);
        } else {
            String text = TopTables.of(
                    usage,
                    show.isEmpty() ? EnumSet.allOf(TopTables.Part.class) : EnumSet.copyOf(show),
                    global.output == OutputForm.WIDE);
            out().print(redraws ? "\u001b[H\u001b[2J" + text : watch ? text + "\n" : text);
        }
        out().flush();
        return usage.isComplete() ? ExitCode.OK : ExitCode.of(ErrorKind.DEGRADED);
    }
}
