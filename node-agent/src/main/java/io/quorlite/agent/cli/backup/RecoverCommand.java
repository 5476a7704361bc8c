package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.S3Options;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.cluster.recover.LogEnd;
import io.quorlite.agent.cluster.recover.MemberProbes;
import io.quorlite.agent.cluster.recover.RecoveryPlanner;
import io.quorlite.agent.cluster.recover.RecoverySurvey;
import io.quorlite.agent.cluster.recover.ReplicaComparison;
import io.quorlite.agent.cluster.recover.StoppedReplica;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.StopAdvice;
import io.quorlite.agent.node.lifecycle.NodeStart;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.storage.directory.DirectoryInUseException;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.restore.CaChoice;
import io.quorlite.node.internal.data.restore.RecoverySequence;
import io.quorlite.node.internal.data.restore.SurvivorRecovery;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.FileOwnership;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code recover}: surveys the copies of the data and advises a recovery. The subcommands perform recoveries. */
@Command(
        name = "recover",
        subcommands = {
            RecoverCommand.Inspect.class,
            RecoverCommand.ForceSingle.class,
            SalvageCommand.class,
            SetAddressesCommand.class,
            ToEtcdCommand.class
        })
public final class RecoverCommand extends AgentCommand {
    @Option(
            names = "--backups",
            paramLabel = "LOCATION",
            description = "A further directory or s3://BUCKET/PREFIX with backups. Repeatable.")
    List<String> backupLocations = new ArrayList<>();

    @Mixin
    final ComparedLogs compared = new ComparedLogs();

    @Mixin
    final S3Options s3 = new S3Options();

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = folder();
        RecoverySurvey.Replica local = MemberProbes.local(folder);
        List<RecoverySurvey.Replica> peers =
                MemberProbes.peers(folder, local, compared.read(), AdminClients.asNode(folder));
        BackupSurvey backups =
                new BackupSurvey(this, backupLocations, s3, MemberProbes.divergedBackups(folder, local, peers));
        RecoverySurvey survey = new RecoverySurvey(
                local,
                peers,
                backups.sources(),
                MemberProbes.historyWarnings(folder, local),
                NodeLauncher.otherStart(folder));
        SurveyReport.of(this, survey, backups.problems(), RecoveryPlanner.plan(survey, compared.words()))
                .print(new ProgressLines(this));
        return ExitCode.OK;
    }

    @Command(name = "inspect")
    static final class Inspect extends AgentCommand {
        @Override
        public ExitCode execute() throws Exception {
            LogEnd replica;
            String problem;
            try {
                replica = StoppedReplica.in(folder()).end();
                problem = QuorumLoss.isKnownWrong(folder().root()) ? divergenceWarning(replica) : "";
            } catch (IOException | AgentException e) {
                if (e instanceof DirectoryInUseException || !folder().hasData()) {
                    throw e;
                }
                replica = StoppedReplica.remainsIn(folder()).end();
                problem = hint(
                        Advice.of("This position comes from the readable files only: ", ErrorTranslator.advice(e)));
            }
            if (global.output.isMachine()) {
                printResult("Replica", replica);
            } else {
                out().print(table(List.of(replica)));
            }
            if (!problem.isEmpty()) {
                err().println(problem); // on stderr, so it is seen even if stdout is redirected
            }
            return ExitCode.OK;
        }
    }

    /**
     * Returns the warning that a node's data has diverged from the other members' data and has not been repaired; see
     * {@link QuorumLoss#isKnownWrong}.
     */
    private static String divergenceWarning(LogEnd replica) {
        return "The data of " + replica.name()
                + " has diverged from the majority and has not been repaired yet. Prefer to recover from"
                + " another node whose Raft log is equally up to date.";
    }

    private static TextTable table(List<LogEnd> replicas) {
        TextTable table = new TextTable("NODE", "TERM", "INDEX", "KNOWN COMMITTED", "CLUSTER", "MEMBERS");
        for (LogEnd replica : replicas) {
            table.row(
                    replica.name(),
                    String.valueOf(replica.lastTerm()),
                    String.valueOf(replica.lastIndex()),
                    replica.committedIndex() == 0 ? "unknown" : "up to " + replica.committedIndex(),
                    replica.clusterId(),
                    String.join(",", replica.members()));
        }
        return table;
    }

    @Command(name = "force-single")
    static final class ForceSingle extends AgentCommand {
        private static final Duration LIMIT = Duration.ofSeconds(60);

        @Mixin
        final ComparedLogs compared = new ComparedLogs();

        @ParentCommand
        @SuppressWarnings("NullAway.Init") // injected by picocli
        RecoverCommand parent;

        @Option(
                names = "--i-accept-data-loss",
                description = "Confirm that writes stored only on the lost members are discarded.")
        boolean accepted;

        record Result(
                String clusterId,
                String oldClusterId,
                String name,
                List<String> leftBehind,
                RecoverySequence.Report report) {}

        @Override
        public ExitCode execute() throws Exception {
            DataFolder folder = folder();
            StoppedReplica replica = StoppedReplica.in(folder);
            LogEnd own = replica.end();
            // the options may also precede the subcommand
            List<LogEnd> others = Stream.concat(parent.compared.read().stream(), compared.read().stream())
                    .distinct()
                    .toList();
            ProgressLines progress = new ProgressLines(this);
            replica.requireOthersStopped(AdminClients.asNode(folder), progress);
            ReplicaComparison.requireMostUpToDate(own, others);
            List<LogEnd> all = new ArrayList<>(List.of(own));
            all.addAll(others);
            progress.say(table(all).toString().stripTrailing());
            if (QuorumLoss.isKnownWrong(folder.root())) {
                progress.say(divergenceWarning(own));
            }
            progress.say(warning(own, ReplicaComparison.uninspected(own, others)));
            for (String name : ReplicaComparison.withOtherEntries(own, others)) {
                progress.say("The log of " + name + " ends with entries that " + own.name() + " lacks, and that are"
                        + " not known to be committed. They are discarded. If a member was started from an older disk"
                        + " image, they may be acknowledged writes, so keep a copy of that directory.");
            }
            if (!accepted) {
                throw new AgentException(
                        ErrorKind.REFUSED_UNSAFE,
                        "NOT_ACCEPTED",
                        "Nothing was changed.",
                        Advice.of("To proceed: ", Step.of("recover force-single", "--i-accept-data-loss")));
            }
            if (folder.isInitialised()) {
                // check first, so that nothing is changed if this user cannot start the node afterwards
                new NodeStart(folder).requireOwner();
            }
            recover(replica, progress);
            return ExitCode.OK;
        }

        private static String warning(LogEnd own, List<String> notCompared) {
            String lost = notCompared.isEmpty()
                    ? "All replicas were compared, and none is more up to date than " + own.name() + "."
                    : "Not compared: " + String.join(", ", notCompared)
                            + ". Acknowledged writes that exist only on those nodes will be lost.";
            return lost + "\n" + own.name() + " becomes the only member of a new cluster, with all " + own.lastIndex()
                    + " entries of its Raft log." + uncommittedNote(own);
        }

        /**
         * Returns a message for the operator about Raft log entries that are not known to be committed, or an empty
         * string if there are none. Such entries are normal after a crash, because the stored commit index lags behind
         * the real one.
         */
        private static String uncommittedNote(LogEnd own) {
            if (own.committedIndex() >= own.lastIndex()) {
                return "";
            }
            return " The entries " + (own.committedIndex() == 0 ? "" : "after index " + own.committedIndex() + " ")
                    + "are not known to be committed, as is usual after a crash. They include acknowledged"
                    + " writes, and the last few may be writes that were never acknowledged. All are treated as"
                    + " committed.";
        }

        private void recover(StoppedReplica replica, ProgressLines progress) throws Exception {
            DataFolder folder = replica.folder();
            LogEnd own = replica.end();
            SurvivorRecovery survivor = new SurvivorRecovery(folder, replica.position());
            RecoverySequence.Report report;
            try {
                report = RecoverySequence.run(survivor, () -> accepted);
            } catch (CorruptDatabaseException e) {
                throw StopAdvice.corruption(folder, e);
            } finally {
                FileOwnership.returnToOwner(folder);
            }
            String clusterId = survivor.clusterId();
            progress.done("new cluster", clusterId + " (was " + own.clusterId() + ")");
            if (survivor.oldCertificates() != null) {
                progress.done("certificates", "moved the old cluster's certificates to " + survivor.oldCertificates());
            }
            List<Member> leftBehind = replica.otherMembers();
            progress.say(retirementInstructions(folder, leftBehind));
            String target = SharedSettings.lastKnown(folder).text(SettingKey.BACKUP_CONTINUOUS_TARGET);
            if (!target.isEmpty()) {
                progress.say("The continuous backup in " + target
                        + " continues as a new timeline. The old one may have later changes of the"
                        + " other members: " + suggest("backup list", Step.quoted(target)));
            }
            if (folder.isInitialised() && !folder.isEmbedded()) {
                NodeStatus status = new NodeStart(folder).begin().awaitReady(true, timeout(LIMIT));
                progress.done("node " + own.name() + " started", "revision " + status.revision());
                progress.say("To add each other node again, run here: " + suggest("add-node") + "; then: "
                        + SuggestedCommands.on("that node", "join --reset <token>"));
                progress.say(
                        "A join does not keep the old settings, so repeat options such as --name and --advertise.");
                progress.say(hint(CaChoice.CERTIFICATES_KEPT));
            } else {
                progress.say(
                        own.name() + " is stopped. Start it with its usual command. Then add the other members again,"
                                + " with empty data directories.");
            }
            progress.say(report.text());
            progress.lastStep(
                    "Recovery",
                    new Result(
                            clusterId,
                            own.clusterId(),
                            own.name(),
                            leftBehind.stream().map(Member::name).toList(),
                            report));
        }
    }

    /**
     * Returns the instructions for stopping and resetting the old cluster's other members. The caller prints the
     * instructions before it starts the recovered node, so that the operator sees them even if the start fails. The
     * other members could cause a split brain in either case.
     */
    static String retirementInstructions(DataFolder survivor, List<Member> leftBehind) {
        if (leftBehind.isEmpty()) {
            return "The old cluster had no other members.";
        }
        StringBuilder text =
                new StringBuilder("The old cluster's other members must not start with their old data: a quorum of them"
                        + " could continue without this node (split brain). Members that reach this node detect the"
                        + " recovery and stop. To be safe, run these commands on each host before its node starts"
                        + " (add --data-dir if it is not the default):");
        boolean isAgent = NodeLauncher.of(survivor) == NodeLauncher.AGENT;
        for (Member member : leftBehind) {
            String where = member.name() + " at " + member.peerAddress().host();
            text.append("\n  ")
                    .append(isAgent ? SuggestedCommands.on(where, "stop") : "stop the service or pod of " + where)
                    .append("; ")
                    .append(SuggestedCommands.on(member.name(), "reset --yes"));
        }
        return text.toString();
    }
}
