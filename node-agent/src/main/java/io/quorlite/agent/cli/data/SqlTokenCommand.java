package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.routes.SqlTokenRoutes;
import io.quorlite.node.internal.admin.routes.SqlTokenRoutes.SqlTokenList;
import io.quorlite.node.internal.admin.routes.SqlTokenRoutes.SqlTokenRequest;
import io.quorlite.node.internal.admin.routes.SqlTokenRoutes.SqlTokenView;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sql token}: manages the bearer tokens of SQL clients. */
@Command(
        name = "token",
        subcommands = {SqlTokenCommand.Create.class, SqlTokenCommand.ListAll.class, SqlTokenCommand.Revoke.class})
final class SqlTokenCommand extends GroupCommand {
    private static final Duration CALL = Duration.ofSeconds(30);

    private static String access(SqlTokenView token) {
        return token.readOnly() ? "read-only" : "read-write";
    }

    @Command(name = "create")
    static final class Create extends AgentCommand {
        @Parameters(index = "0", paramLabel = "DATABASE", description = "The name of the SQL database.")
        String database = "";

        @Option(names = "--read-only", description = "Allow only queries.")
        boolean readOnly;

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "How long the token is valid (default: until it is revoked).")
        @Nullable String ttl;

        @Option(
                names = "--description",
                paramLabel = "TEXT",
                description = "A description of the token, shown by 'sql token list'.")
        @Nullable String description;

        @Override
        public ExitCode execute() {
            Long seconds = ttl == null
                    ? null
                    : (Long) DurationText.parse("--ttl", ttl, "s").toSeconds();
            SqlTokenRequest request = new SqlTokenRequest(database, readOnly, seconds, description);
            SqlTokenView token =
                    AdminClients.open(this).post(SqlTokenRoutes.PATH, request, SqlTokenView.class, timeout(CALL));
            if (global.output.isMachine()) {
                printResult("SqlToken", token);
                return ExitCode.OK;
            }
            if (global.output != OutputForm.QUIET) {
                out().println("Created the " + access(token) + " token " + token.id() + " for database " + database
                        + ", valid until " + Objects.requireNonNullElse(token.expires(), "it is revoked")
                        + ". It is shown only once:");
            }
            out().println(token.token());
            return ExitCode.OK;
        }
    }

    @Command(name = "list")
    static final class ListAll extends AgentCommand {
        @Override
        public ExitCode execute() {
            SqlTokenList all = AdminClients.open(this).get(SqlTokenRoutes.PATH, SqlTokenList.class, timeout(CALL));
            if (global.output.isMachine()) {
                printResult("SqlTokenList", all);
            } else if (global.output == OutputForm.QUIET) {
                all.tokens().forEach(token -> out().println(token.id()));
            } else {
                TextTable table = new TextTable("ID", "DATABASE", "ACCESS", "CREATED", "EXPIRES", "DESCRIPTION");
                for (SqlTokenView token : all.tokens()) {
                    String expires = token.expired() ? "expired" : Objects.requireNonNullElse(token.expires(), "never");
                    table.row(
                            token.id(),
                            token.database(),
                            access(token),
                            token.createdAt(),
                            expires,
                            token.description());
                }
                out().print(table);
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "revoke")
    static final class Revoke extends AgentCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The token's ID, as shown by 'sql token list'.")
        String id = "";

        @Override
        public ExitCode execute() {
            if (!id.matches("[0-9a-f]+")) { // keeps a secret that was passed by mistake out of the node's log
                throw new AgentException(
                        ErrorKind.USAGE, "A token's ID has only hexadecimal digits; 'sql token list' shows the IDs.");
            }
            String reply = AdminClients.open(this).call("DELETE", SqlTokenRoutes.PATH + "/" + id, null, timeout(CALL));
            if (global.output.isMachine()) {
                Output.reply(out(), global.output, "SqlToken", reply);
            } else if (global.output != OutputForm.QUIET) {
                out().println("Token " + id + " is revoked");
            }
            return ExitCode.OK;
        }
    }
}
