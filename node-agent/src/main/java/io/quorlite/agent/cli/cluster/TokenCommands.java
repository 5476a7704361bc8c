package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cli.lifecycle.TokenText;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.api.CreateTokenRequest;
import io.quorlite.node.internal.admin.api.TokenList;
import io.quorlite.node.internal.admin.api.TokenReply;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.replication.PeerAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code add-node} and {@code token}: create and manage join tokens. */
public final class TokenCommands {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private TokenCommands() {}

    @Command(name = "add-node")
    public static final class AddNode extends AgentCommand {
        @Option(names = "--ttl", paramLabel = "TIME", description = "How long the token is valid (default: 1h).")
        @Nullable String ttl;

        @Option(
                names = "--uses",
                paramLabel = "N",
                description = "The number of nodes that may join with the token (default: 1).")
        @Nullable Integer uses;

        @Option(
                names = "--role",
                defaultValue = "auto",
                paramLabel = "ROLE",
                description = "The new node's role: auto, voter, standby or spare (default: ${DEFAULT-VALUE})."
                        + " Standbys and spares replicate all data without voting.")
        String role = "auto";

        @Option(names = "--name", paramLabel = "NAME", description = "Restrict the token to a node with this name.")
        @Nullable String name;

        @Option(
                names = "--description",
                paramLabel = "TEXT",
                description = "A description of the token, shown by 'token list'.")
        @Nullable String description;

        @Override
        public ExitCode execute() {
            Long ttlSeconds = ttl == null
                    ? null
                    : (Long) DurationText.parse("--ttl", ttl, "s").toSeconds();
            TokenReply token = AdminClients.open(this)
                    .post(
                            "/v1/tokens",
                            new CreateTokenRequest(ttlSeconds, uses, role, name, description),
                            TokenReply.class,
                            timeout(LIMIT));
            if (global.output.isMachine()) {
                printResult("Token", token);
            } else if (global.output == OutputForm.QUIET) {
                out().println(token.token());
            } else {
                show(token);
            }
            return ExitCode.OK;
        }

        private void show(TokenReply token) {
            String times = token.uses() == 1 ? "once" : token.uses() + " times";
            out().println("Run this on the new node (valid "
                    + DurationText.format(Duration.ofSeconds(token.ttlSeconds())) + ", " + times + "):");
            out().println();
            out().println("    " + SuggestedCommands.typedName() + " join " + token.token());
            out().println();
            out().println("Addresses in the token: " + String.join(", ", token.endpoints()) + "  Token id: "
                    + token.id());
            if (token.endpoints().stream()
                    .allMatch(endpoint -> endpoint.startsWith("127.") || endpoint.startsWith("[::1]"))) {
                out().println("These are loopback addresses, so the new node must run on this host, with its own"
                        + " --data-dir and its own --advertise address, such as 127.0.0.12.");
            }
        }
    }

    @Command(
            name = "token",
            subcommands = {ListTokens.class, Inspect.class, Revoke.class})
    public static final class Token extends GroupCommand {}

    @Command(name = "list")
    static final class ListTokens extends AgentCommand {
        @Override
        public ExitCode execute() {
            TokenList all = AdminClients.open(this).get("/v1/tokens", TokenList.class, timeout(LIMIT));
            if (global.output.isMachine()) {
                printResult("TokenList", all);
                return ExitCode.OK;
            }
            if (global.output == OutputForm.QUIET) {
                all.tokens().forEach(token -> out().println(token.id()));
                return ExitCode.OK;
            }
            TextTable table = new TextTable("ID", "STATE", "ROLE", "USES", "EXPIRES", "USED BY", "DESCRIPTION");
            for (TokenList.Token token : all.tokens()) {
                table.row(
                        token.id(),
                        token.state(),
                        token.role(),
                        token.uses() + "/" + token.maxUses(),
                        token.expires(),
                        token.usedBy().isEmpty() ? "-" : String.join(", ", token.usedBy()),
                        token.description());
            }
            out().print(table);
            return ExitCode.OK;
        }
    }

    @Command(name = "inspect")
    static final class Inspect extends AgentCommand {
        @Parameters(index = "0", paramLabel = "TOKEN", description = "The join token.")
        String text = "";

        record Result(
                String id,
                String clusterId,
                String role,
                String expires,
                boolean expired,
                List<String> endpoints,
                List<String> caPins) {}

        @Override
        public ExitCode execute() {
            JoinToken token = TokenText.parse(text);
            boolean hasExpiry = token.expires().getEpochSecond() != 0;
            Result shown = new Result(
                    token.id().toString(),
                    token.clusterId() == 0 ? "?" : LeafIdentity.hex(token.clusterId()),
                    token.role() == null ? "auto" : token.role().name().toLowerCase(Locale.ROOT),
                    hasExpiry ? token.expires().toString() : "?",
                    hasExpiry && Instant.now().isAfter(token.expires()),
                    token.endpoints().stream().map(PeerAddress::toString).toList(),
                    token.pins().stream().map(SpkiPin::toString).toList());
            if (global.output.isMachine()) {
                printResult("TokenInspection", shown);
            } else {
                Output.fields(out(), shown);
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "revoke")
    static final class Revoke extends AgentCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The token's ID, such as k3x9q2.")
        String id = "";

        @Override
        public ExitCode execute() {
            String reply = AdminClients.open(this).call("DELETE", "/v1/tokens/" + id, null, timeout(LIMIT));
            if (global.output.isMachine()) {
                Output.reply(out(), global.output, "TokenRevocation", reply);
            } else if (global.output != OutputForm.QUIET) {
                out().println("Token " + id + " is revoked");
            }
            return ExitCode.OK;
        }
    }
}
