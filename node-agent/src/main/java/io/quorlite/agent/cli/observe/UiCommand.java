package io.quorlite.agent.cli.observe;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.observe.page.PageServer;
import io.quorlite.node.internal.admin.client.AdminClient;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ui}: serves the cluster's status page on a loopback port and proxies its requests to the node's admin API. A
 * browser cannot use the admin port directly, because it has no client certificate.
 */
@Command(name = "ui")
public final class UiCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(10);

    @Option(
            names = "--port",
            defaultValue = "0",
            paramLabel = "PORT",
            description = "The loopback port (default: any free port).")
    int port;

    record Result(String address) {}

    @Override
    public ExitCode execute() throws Exception {
        AdminClient client = AdminClients.open(this);
        String name = client.nodeStatus(CALL).name();
        try (PageServer page = PageServer.start(port, path -> client.call("GET", path, null, CALL))) {
            if (global.output.isMachine()) {
                printResult("StatusPage", new Result(page.address()));
            } else if (global.output == OutputForm.QUIET) {
                out().println(page.address());
            } else {
                out().println("Serving the status page of " + name + " until Ctrl-C: " + page.address());
            }
            out().flush();
            TimeUnit.NANOSECONDS.sleep(timeout(Duration.ofDays(36_500)).toNanos());
        }
        return ExitCode.OK;
    }
}
