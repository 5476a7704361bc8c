package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cluster.join.JoinExchange;
import io.quorlite.agent.cluster.join.JoinGrant;
import io.quorlite.agent.cluster.join.JoinRequest;
import io.quorlite.agent.cluster.pki.CertificateRequests;
import io.quorlite.agent.cluster.pki.NodeSecurity;
import io.quorlite.agent.cluster.pki.PkiDirectory;
import io.quorlite.agent.cluster.token.JoinToken;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.DurationText;
import io.quorlite.agent.host.config.InPlaceMove;
import io.quorlite.agent.host.config.TextFile;
import io.quorlite.agent.host.config.Version;
import io.quorlite.agent.host.sysinfo.HostChecks;
import io.quorlite.agent.node.JoinTicket;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.error.Suggestion;
import io.quorlite.members.Release;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code join}: adds this host to the cluster that issued the join token. The command succeeds once the new node is a
 * committed member, has caught up, has a role (such as voter) and serves requests. Otherwise the join is rolled back.
 */
@Command(name = "join")
public final class JoinCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** The values of {@code --wait}: how far the new node must have progressed before {@code join} returns. */
    enum Wait {
        READY,
        JOINED,
        NONE
    }

    @Mixin
    final ConfigOptions options = new ConfigOptions();

    /** The join token. The shell splits it into several arguments if it was pasted with spaces or line breaks. */
    @Parameters(
            arity = "0..*",
            paramLabel = "TOKEN",
            description = "The join token that add-node printed, or - to read it from standard input. Several"
                    + " arguments are concatenated into one token, in case pasting split it. Omit it with"
                    + " --token-file.")
    List<String> token = new ArrayList<>();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "Read the token from a file, or from standard input with -, to keep it out of the shell history.")
    @Nullable String tokenFile;

    @Option(
            names = "--wait",
            defaultValue = "ready",
            paramLabel = "LEVEL",
            description = "The state to wait for: ready (the node serves requests), joined (it has its role) or"
                    + " none (it has started) (default: ${DEFAULT-VALUE}).")
    Wait wait = Wait.READY;

    @Option(names = "--dry-run", description = "Check the token, this host and its directory; change nothing.")
    boolean dryRun;

    @Option(
            names = "--reset",
            description =
                    "Move the existing contents of the data directory aside after the cluster has admitted this node.")
    boolean reset;

    @Option(
            names = "--no-start",
            hidden = true,
            description = "Request admission to the cluster, but do not start the node.")
    boolean noStart;

    record Checked(String tokenId) {}

    record Started(String name) {}

    @Override
    public boolean createsNode() {
        return true;
    }

    @Override
    public ExitCode execute() throws Exception {
        long startNanos = System.nanoTime();
        JoinToken parsed = TokenText.parse(text());
        DataFolder folder = folder();
        ProgressLines progress = new ProgressLines(this);
        folder.requireAccess();
        if (!dryRun) {
            OldData.finishReplacing(folder);
            RestoredFolder.finishReplacing(folder);
        }
        folder.requireNotOfEtcd();
        boolean replaces = reset && OldData.exists(folder);
        if (!reset) {
            OldData.requireNone(folder, parsed.clusterId());
        }
        if (!dryRun) {
            OldData.requireStopped(folder, reset);
        }

        // Existing data stays in place until the cluster has admitted this node.
        DataFolder staging = replaces ? OldData.stagingFolder(folder) : folder;
        NodeSetup setup = NodeSetup.of(staging, options.given(this));
        setup.confirmAddress(this);
        progress.done("host checks", hint(HostChecks.summary(setup.checkHost())));
        if (dryRun) {
            progress.say("Token " + parsed.id() + " is well formed; nothing was changed.");
            progress.lastStep("JoinCheck", new Checked(parsed.id().toString()));
            return ExitCode.OK;
        }
        Duration limit = timeout(LIMIT);
        long deadlineNanos = startNanos + limit.toNanos();
        Optional<PeerAddress> contact = obtainGrant(staging, setup, parsed, limit, progress);
        if (replaces) {
            Path aside = OldData.replace(folder, staging);
            progress.done("old data moved", "to " + aside);
            progress.say(hint("  to restore the old data: node-agent reset --force" + global.dataDirOption() + ", then "
                    + OldData.undoCommand(folder, aside)));
        }
        if (noStart) {
            return ExitCode.OK;
        }
        JoiningNode node = new JoiningNode(this, folder, progress, deadlineNanos);
        node.start();
        if (wait == Wait.NONE) {
            progress.say(hint(setup.name()
                    + " has started and continues to join in the background; check the progress: node-agent status"
                    + global.dataDirOption()));
            progress.lastStep("JoinUnderWay", new Started(setup.name()));
            return ExitCode.OK;
        }
        node.await(wait == Wait.READY, contact.orElse(null), startNanos);
        return ExitCode.OK;
    }

    private String text() throws IOException {
        String given = String.join("", token);
        if ("-".equals(tokenFile) || given.equals("-")) {
            return TextFile.decode("standard input", System.in.readAllBytes());
        }
        if (tokenFile != null) {
            return TextFile.read(Path.of(tokenFile));
        }
        if (given.isEmpty()) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "join requires a token or --token-file. To create a token: "
                            + Suggestion.on("a member", "add-node"));
        }
        return given;
    }

    /**
     * Asks a member to admit this node, and stores the member ID and certificates that it returns. Does nothing if an
     * earlier {@code join} already stored them. So that a crash can be recovered from, the order is: write the private
     * key, send the request, write the {@link JoinTicket} and the configuration file, and finally write the
     * certificates.
     *
     * @return the member that admitted this node, or empty if an earlier {@code join} was admitted
     */
    private Optional<PeerAddress> obtainGrant(
            DataFolder folder, NodeSetup setup, JoinToken parsed, Duration limit, ProgressLines progress)
            throws IOException, CertificateException {
        PkiDirectory pki = new PkiDirectory(folder.pki());
        if (JoinTicket.read(folder).isPresent() && pki.hasNode()) {
            progress.done("earlier attempt found", "the cluster has already admitted this node; resuming the join");
            return Optional.empty();
        }
        Files.createDirectories(folder.root());
        NodeSettings node = setup.node();
        KeyPair keys = pki.joinKeys();
        AtomicReference<PeerAddress> reached = new AtomicReference<>();
        JoinExchange exchange = new JoinExchange(parsed, InstantSource.system(), endpoint -> {
            if (reached.getAndSet(endpoint) == null) {
                progress.done(endpoint + " reached, CA verified", "");
            }
        });
        String request = Base64.getEncoder().encodeToString(CertificateRequests.create(keys, setup.name()));
        JoinGrant grant;
        try {
            grant = exchange.send(millis -> request(parsed, request, setup, node, millis, folder, limit), limit);
        } catch (AgentException e) {
            if (e.exitCode() != ExitCode.TIMEOUT) {
                // the cluster did not admit this node, so delete the key pair and empty directories
                cleanUp(folder, pki);
            }
            throw e;
        }
        progress.done("version " + Version.current() + " is compatible with cluster " + grant.version(), "");
        if (node.arbiter() && Release.of(grant.version()).orElse(Release.THIS).compareTo(new Release(0, 4)) < 0) {
            err().println(hint("WARNING: the leader runs version " + grant.version() + ", which has no arbiters. "
                    + setup.name()
                    + " is an ordinary member until you upgrade every node and run: node-agent upgrade finalize"));
        }
        new JoinTicket(grant.clusterId(), grant.memberId()).write(folder);
        setup.write();
        try (NodeSecurity security = NodeSecurity.open(pki, InstantSource.system())) {
            grant.store(security, keys);
            Duration validity = security.certificate()
                    .map(own ->
                            Duration.between(Instant.now(), own.getNotAfter().toInstant()))
                    .orElse(Duration.ZERO);
            progress.done(
                    "certificate issued for " + setup.name() + " (expires in "
                            + DurationText.format(validity.plusSeconds(60)) + ", renews itself)",
                    "");
        }
        return Optional.ofNullable(reached.get());
    }

    private static JoinRequest request(
            JoinToken parsed,
            String certificateRequest,
            NodeSetup setup,
            NodeSettings node,
            long millis,
            DataFolder folder,
            Duration limit) {
        return new JoinRequest(
                parsed.id().toString(),
                parsed.secret().text(),
                certificateRequest,
                setup.name(),
                new PeerAddress(setup.host(), node.listenPeer().port()).toString(),
                node.certificateHosts(),
                List.of("https://"
                        + new PeerAddress(
                                setup.host(), node.listenClient().get(0).port())),
                Version.current(),
                node.failureDomain(),
                0,
                millis,
                folder.root().toFile().getUsableSpace(),
                Math.toIntExact(Math.min(limit.toSeconds(), 3600)),
                node.arbiter());
    }

    private static void cleanUp(DataFolder folder, PkiDirectory pki) throws IOException {
        pki.deleteJoinKeys();
        Files.deleteIfExists(folder.pki());
        try {
            if (!InPlaceMove.isNeeded(folder.root())) {
                Files.deleteIfExists(folder.root());
            }
        } catch (java.nio.file.DirectoryNotEmptyException e) {
            return; // the data directory existed before the join and has other files, so keep it
        }
    }
}
