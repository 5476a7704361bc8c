package io.quorlite.agent.cli;

import io.quorlite.agent.copy.ClientFiles;
import io.quorlite.agent.copy.Comparison;
import io.quorlite.agent.copy.Contents;
import io.quorlite.agent.copy.EtcdConnection;
import io.quorlite.agent.copy.EtcdLogin;
import io.quorlite.agent.copy.EtcdSource;
import io.quorlite.agent.copy.Source;
import io.quorlite.agent.copy.Target;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.mvcc.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code export}: copies all keys of this cluster into an empty etcd. */
@Command(
        name = "export",
        description = {
            "Copies all keys of this cluster into an etcd, which must be empty, and compares them; with --prefix those that"
                    + " begin so, of which the etcd must have none. Nothing changes here. Leases begin anew.",
            "Interrupted, it goes on when it is run again. So it can be run while the API servers still write here, and"
                    + " again for the rest when they are stopped."
        })
final class ExportCommand extends AgentCommand {
    @Option(
            names = "--to",
            required = true,
            paramLabel = "URL",
            description = "The etcd: https://host:2379, http://host:2379 or unix:///path.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    String to;

    @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys that begin so, such as /registry/.")
    String prefix = "";

    @Option(names = "--dry-run", description = "Read all keys, say what would be copied, and change nothing.")
    boolean dryRun;

    @Option(names = "--target-cacert", paramLabel = "FILE", description = "The etcd's CA.")
    @Nullable Path authority;

    @Option(names = "--target-cert", paramLabel = "FILE", description = "A client certificate for the etcd.")
    @Nullable Path certificate;

    @Option(names = "--target-key", paramLabel = "FILE", description = "Its key.")
    @Nullable Path key;

    @Option(
            names = "--target-user",
            paramLabel = "NAME[:PASSWORD]",
            description = "A user of the etcd, if it has authentication enabled.")
    @Nullable String user;

    @Option(
            names = "--target-password-file",
            paramLabel = "FILE",
            description = "A file whose first line is that user's password.")
    @Nullable Path passwordFile;

    @Override
    ExitCode execute() throws IOException {
        ClientFiles files = new ClientFiles(
                "--target-", authority, certificate, key, EtcdLogin.of("--target-", user, passwordFile));
        String here = NodesEtcd.address(this);
        Bytes keys = Bytes.utf8(prefix);
        try (Source source = new EtcdSource(NodesEtcd.open(here), keys);
                Target target = Target.without(EtcdConnection.open(to, files), keys)) {
            CopySteps steps = new CopySteps(
                    this,
                    source,
                    target,
                    "export " + to + " " + prefix,
                    "Export to an etcd with a new data directory.");
            Contents contents = steps.look();
            steps.noteOmitted("history, revisions, users, roles, compact_rev_key and SQL databases");
            if (dryRun) {
                steps.foretell("Export");
                return ExitCode.OK;
            }
            Comparison comparison = steps.carryOut(contents);
            steps.report("Export", contents, comparison);
            var unused = steps.warnOfRevisions(
                    comparison,
                    "Or restore a snapshot of that etcd first: etcdutl snapshot restore FILE --mark-compacted"
                            + " --bump-revision " + comparison.revision());
            steps.say("Point kube-apiserver at:  --etcd-servers=" + to);
            return ExitCode.OK;
        }
    }
}
