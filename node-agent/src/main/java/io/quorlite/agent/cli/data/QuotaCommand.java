package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.routes.QuotaRoutes;
import io.quorlite.node.internal.admin.routes.QuotaRoutes.QuotaList;
import io.quorlite.node.internal.admin.routes.QuotaRoutes.QuotaRequest;
import io.quorlite.node.internal.admin.routes.QuotaRoutes.QuotaView;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quota}: manages the quotas of key prefixes. */
@Command(
        name = "quota",
        subcommands = {QuotaCommand.SetLimits.class, QuotaCommand.ListAll.class, QuotaCommand.Remove.class})
public final class QuotaCommand extends GroupCommand {
    private static final Duration CALL = Duration.ofSeconds(30);
    private static final String NONE = "none";
    private static final String PREFIX = "The key prefix. Write a byte that is not printable as \\xNN.";

    /** A subcommand whose response is a list of quotas. */
    abstract static class Call extends AgentCommand {
        QuotaList call(String method, String path, @Nullable QuotaRequest request) {
            return Json.read(AdminClients.open(this).call(method, path, request, timeout(CALL)), QuotaList.class);
        }

        ExitCode print(QuotaList list, String text) {
            if (global.output.isMachine()) {
                printResult("QuotaList", list);
                return ExitCode.OK;
            }
            if (global.output == OutputForm.QUIET) {
                list.quotas().forEach(quota -> out().println(quota.prefix()));
            } else {
                out().print(text);
            }
            out().flush();
            list.warnings().forEach(warning -> err().println("Warning: " + hint(warning)));
            return ExitCode.OK;
        }
    }

    private static String table(QuotaList list) {
        TextTable table = new TextTable("PREFIX", "BYTES", "LIMIT", "KEYS", "LIMIT", "VERSIONS", "WRITES/S LIMIT");
        for (QuotaView quota : list.quotas()) {
            table.row(
                    quota.prefix(),
                    Sizes.format(quota.usedBytes()),
                    quota.bytes() == 0 ? NONE : Sizes.format(quota.bytes()),
                    Long.toString(quota.usedKeys()),
                    quota.keys() == 0 ? NONE : Long.toString(quota.keys()),
                    Long.toString(quota.versions()),
                    quota.writesPerSecond() == 0 ? NONE : Long.toString(quota.writesPerSecond()));
        }
        return table.toString();
    }

    @Command(name = "set")
    static final class SetLimits extends Call {
        @Parameters(index = "0", paramLabel = "PREFIX", description = PREFIX)
        String prefix = "";

        @Option(
                names = "--bytes",
                paramLabel = "SIZE",
                description = "The limit on keys and values with their history, such as 500MiB, or 'none'.")
        @Nullable String bytes;

        @Option(names = "--keys", paramLabel = "N", description = "The limit on the number of keys, or 'none'.")
        @Nullable String keys;

        @Option(
                names = "--writes-per-second",
                paramLabel = "N",
                description = "The limit on the requests per second that put a key, or 'none'.")
        @Nullable String writesPerSecond;

        @Override
        public ExitCode execute() {
            if (bytes == null && keys == null && writesPerSecond == null) {
                throw new AgentException(
                        ErrorKind.USAGE, "Give at least one of --bytes, --keys and --writes-per-second.");
            }
            QuotaRequest request = new QuotaRequest(
                    prefix,
                    limit("--bytes", bytes, true),
                    limit("--keys", keys, false),
                    limit("--writes-per-second", writesPerSecond, false));
            QuotaList set = call("POST", QuotaRoutes.PATH, request);
            return print(set, table(set));
        }

        /** Returns an option's limit: null if the option is absent, and 0 for no limit. */
        private static @Nullable Long limit(String option, @Nullable String text, boolean size) {
            if (text == null) {
                return null;
            }
            if (text.equals(NONE)) {
                return 0L;
            }
            if (!size && !text.matches("[1-9][0-9]{0,17}")) {
                throw new AgentException(
                        ErrorKind.USAGE, option + ": '" + text + "' is neither a positive number nor 'none'");
            }
            return size ? Sizes.parse(option, text) : Long.parseLong(text);
        }
    }

    @Command(name = "list")
    static final class ListAll extends Call {
        @Override
        public ExitCode execute() {
            QuotaList all = call("GET", QuotaRoutes.PATH, null);
            return print(all, table(all));
        }
    }

    @Command(name = "remove")
    static final class Remove extends Call {
        @Parameters(index = "0", paramLabel = "PREFIX", description = PREFIX)
        String prefix = "";

        @Override
        public ExitCode execute() {
            String path = QuotaRoutes.PATH + "?prefix=" + URLEncoder.encode(prefix, StandardCharsets.UTF_8);
            return print(call("DELETE", path, null), "The quota of " + prefix + " is removed\n");
        }
    }
}
