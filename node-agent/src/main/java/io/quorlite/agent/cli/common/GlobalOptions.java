package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.common.internal.Step;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of all commands: the target node, its credentials, the output format and the timeout. */
public final class GlobalOptions {
    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The node's data directory (default: /var/lib/node-agent for root, else"
                    + " ~/.local/share/node-agent; ./data for 'run'). If the default directory has no node, commands"
                    + " for an existing node use ./data, provided that you are running a node there.")
    public @Nullable Path dataDirectory;

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description =
                    "The node's admin API: unix:///path or https://host:2382 (default: the socket in --data-dir).")
    public @Nullable String endpoint;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "The cluster's CA certificate, for an https endpoint.")
    public @Nullable Path caCertificate;

    @Option(names = "--cert", paramLabel = "FILE", description = "The client certificate, for an https endpoint.")
    public @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "The private key for --cert.")
    public @Nullable Path key;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORM",
            defaultValue = "table",
            description = "The output format: table, wide, json, yaml or quiet (default: ${DEFAULT-VALUE}).")
    public OutputForm output = OutputForm.TABLE;

    @Option(names = "--timeout", paramLabel = "TIME", description = "The overall timeout, such as 30s or 5m.")
    @Nullable String timeout;

    @Option(names = "--no-color", description = "Disable coloured output, as the NO_COLOR environment variable does.")
    boolean noColor;

    @Option(
            names = {"-v", "--verbose"},
            description = "Print more detail, including the stack trace of a failure.")
    boolean[] verbose = {};

    @Option(names = "--yes", description = "Skip confirmation prompts.")
    public boolean yes;

    /** The arguments that the user typed. Error messages may quote them. */
    List<String> arguments = List.of();

    /**
     * Copies the options that were given to the parent command, as in {@code sql --data-dir DIR list}, unless the
     * subcommand sets them too. Otherwise the subcommand could operate on the wrong node.
     */
    void addFrom(GlobalOptions outer) {
        if (endpoint == null && dataDirectory == null) {
            endpoint = outer.endpoint;
            dataDirectory = outer.dataDirectory;
        }
        caCertificate = caCertificate == null ? outer.caCertificate : caCertificate;
        certificate = certificate == null ? outer.certificate : certificate;
        key = key == null ? outer.key : key;
        output = output == OutputForm.TABLE ? outer.output : output;
        timeout = timeout == null ? outer.timeout : timeout;
        noColor |= outer.noColor;
        verbose = verbose.length == 0 ? outer.verbose : verbose;
        yes |= outer.yes;
    }

    /**
     * Returns the user's {@code --data-dir} option, with a leading space, or an empty string if it was not given.
     * Callers append it to a command that they suggest in a message, so that the suggestion addresses the same node.
     */
    public String dataDirOption() {
        return dataDirectory == null ? "" : " --data-dir " + Step.quoted(dataDirectory.toString());
    }

    /** Returns whether {@code --timeout} was given. */
    public boolean hasTimeout() {
        return timeout != null;
    }
}
