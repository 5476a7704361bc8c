package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.KeyRoutes;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.http.Json;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv}: gets, lists and watches etcd keys. It cannot change them. */
@Command(
        name = "kv",
        subcommands = {KvCommand.Get.class, KvCommand.Keys.class, KvCommand.Watch.class, KvCommand.StorageVersions.class
        })
public final class KvCommand extends GroupCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String LINE = "%12s  %8s  %s%n";

    /**
     * Fetches one page of a paginated admin API route and parses the JSON response. {@code query} consists of
     * alternating parameter names and values.
     */
    private static <T> T page(AgentCommand command, String path, Class<T> type, Object... query) {
        return Json.read(text(command, path, query), type);
    }

    private static String text(AgentCommand command, String path, Object... query) {
        AdminClient node = AdminClients.open(command);
        StringBuilder target = new StringBuilder(path);
        for (int i = 0; i < query.length; i += 2) {
            target.append(i == 0 ? '?' : '&')
                    .append(query[i])
                    .append('=')
                    .append(URLEncoder.encode(String.valueOf(query[i + 1]), StandardCharsets.UTF_8));
        }
        return node.call("GET", target.toString(), null, command.timeout(LIMIT));
    }

    @Command(name = "get")
    static final class Get extends AgentCommand {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key to read.")
        String key = "";

        @Option(
                names = "--revision",
                paramLabel = "N",
                description = "Read at this revision (default: the current revision).")
        long revision;

        @Override
        public ExitCode execute() throws IOException {
            String reply = text(this, KeyRoutes.VALUE, "key", key, "revision", revision);
            if (global.output.isMachine()) {
                Output.reply(out(), global.output, "KeyValue", reply);
                return ExitCode.OK;
            }
            KeyRoutes.Value found = Json.read(reply, KeyRoutes.Value.class);
            byte[] value = Base64.getDecoder().decode(found.value());
            if (Terminal.isInteractive()) {
                out().println(forTerminal(found, value));
                return ExitCode.OK;
            }
            out().flush();
            OutputStream raw = new FileOutputStream(FileDescriptor.out);
            raw.write(value);
            raw.flush();
            return ExitCode.OK;
        }

        private static String forTerminal(KeyRoutes.Value found, byte[] value) {
            String text = new String(value, StandardCharsets.UTF_8);
            boolean plain =
                    text.chars().noneMatch(c -> c == '\uFFFD' || (Character.isISOControl(c) && c != '\n' && c != '\t'));
            return plain
                    ? text
                    : (found.form().isEmpty() ? "binary data" : found.form()) + ", " + Sizes.format(value.length)
                            + "; redirect the output to a file or pipe to get the value";
        }
    }

    /** {@code kv list}: prints the keys page by page, in constant memory. */
    @Command(name = "list")
    static final class Keys extends AgentCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "List only keys with this prefix.")
        String prefix = "";

        @Option(
                names = "--revision",
                paramLabel = "N",
                description = "Read at this revision (default: the current revision).")
        long revision;

        @Option(names = "--limit", paramLabel = "N", description = "The maximum number of keys to list.")
        long limit = Long.MAX_VALUE;

        @Override
        public ExitCode execute() {
            if (!global.output.isMachine() && global.output != OutputForm.QUIET) {
                out().printf(LINE, "REVISION", "SIZE", "KEY");
            }
            String after = "";
            KeyRoutes.Page page;
            do {
                page = page(
                        this,
                        KeyRoutes.LIST,
                        KeyRoutes.Page.class,
                        "prefix",
                        prefix,
                        "after",
                        after,
                        "revision",
                        revision,
                        "limit",
                        limit);
                revision = page.revision(); // read all pages at the same revision
                limit -= page.keys().size();
                show(page);
                after = page.keys().isEmpty()
                        ? ""
                        : page.keys().get(page.keys().size() - 1).key();
            } while (page.more() && limit > 0 && !page.keys().isEmpty() && !isOutputClosed());
            return ExitCode.OK;
        }

        private void show(KeyRoutes.Page page) {
            if (global.output.isMachine()) {
                printResult("KeyList", page);
            }
            for (KeyRoutes.Key key : page.keys()) {
                if (global.output == OutputForm.QUIET) {
                    out().println(key.key());
                } else if (!global.output.isMachine()) {
                    out().printf(LINE, key.modRevision(), Sizes.format(key.bytes()), key.key());
                }
            }
            out().flush();
        }
    }

    @Command(name = "watch")
    static final class Watch extends AgentCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "Watch only keys with this prefix.")
        String prefix = "";

        @Option(
                names = "--from",
                paramLabel = "REVISION",
                description = "Start at this revision, including past changes (default: only new changes).")
        long from;

        @Option(names = "--seconds", paramLabel = "N", description = "Exit after this many seconds.")
        @Nullable Long seconds;

        @Override
        public ExitCode execute() {
            long end = seconds == null ? Long.MAX_VALUE : System.nanoTime() / 1_000_000_000 + seconds;
            long left;
            while ((left = end - System.nanoTime() / 1_000_000_000) > 0 && !isOutputClosed()) {
                KeyRoutes.EventPage page = page(
                        this,
                        KeyRoutes.EVENTS,
                        KeyRoutes.EventPage.class,
                        "prefix",
                        prefix,
                        "from",
                        from,
                        "wait",
                        Math.min(left, 20));
                from = page.next();
                page.events().forEach(this::show);
                out().flush();
            }
            return ExitCode.OK;
        }

        private void show(KeyRoutes.Event event) {
            if (global.output.isMachine()) {
                printResult("KeyEvent", event);
            } else if (global.output == OutputForm.QUIET) {
                out().println(event.key());
            } else {
                out().printf("%12s  %-6s  %s%n", event.revision(), event.change(), event.key());
            }
        }
    }

    @Command(name = "storage-versions")
    static final class StorageVersions extends AgentCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "Count only keys with this prefix (default: ${DEFAULT-VALUE}).")
        String prefix = "/registry/";

        record Result(Map<String, Integer> forms) {}

        @Override
        public ExitCode execute() {
            Map<String, Integer> forms = new TreeMap<>();
            String after = "";
            do {
                KeyRoutes.Forms page =
                        page(this, KeyRoutes.FORMS, KeyRoutes.Forms.class, "prefix", prefix, "after", after);
                page.forms().forEach((form, count) -> forms.merge(form, count, Integer::sum));
                after = page.next();
            } while (!after.isEmpty());
            if (global.output.isMachine()) {

                printResult("StorageVersions", new Result(forms));
                return ExitCode.OK;
            }
            TextTable table = new TextTable("OBJECTS", "STORED AS");
            forms.forEach((form, count) ->
                    table.row(String.valueOf(count), form.isEmpty() ? "(not a Kubernetes object)" : form));
            out().print(table);
            return ExitCode.OK;
        }
    }
}
