package io.quorlite.agent.node.lifecycle;

import io.quorlite.agent.node.StopAdvice;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.directory.StorePresence;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.setup.StartRefusedException;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.Path;

/** The exit codes and remedies of a refused start. Stateless. */
public final class StartErrors {
    private static final String PUT_BACK =
            "If the missing files still exist, such as on an unmounted disk, put them back.\n";

    private StartErrors() {}

    /** Translates any failure of a {@code node-agent} command. */
    public static AgentException translate(Exception failure) {
        return failure instanceof StartRefusedException refusal
                ? explain(refusal, NodeLauncher.of(refusal.folder()))
                : ErrorTranslator.toAgentException(failure);
    }

    /** Returns the error with the remedy for a node that {@code launcher} starts. */
    public static AgentException explain(StartRefusedException refusal, NodeLauncher launcher) {
        String text = String.valueOf(refusal.getMessage());
        DataFolder folder = refusal.folder();
        boolean etcd = launcher == NodeLauncher.ETCD_COMMAND;
        return switch (refusal.reason()) {
            case NO_NODE ->
                new AgentException(
                        ErrorKind.USAGE,
                        "NOT_INITIALISED",
                        text,
                        Advice.of(
                                "Create one: ",
                                Step.of("init"),
                                ", or ",
                                Step.of("join", "<token>"),
                                "; or select another directory with --data-dir"));
            case NODE_EXISTS ->
                conflict(
                        "INITIALISED",
                        text,
                        Advice.of(
                                "Start it: ",
                                Step.of("start"),
                                "; check it: ",
                                Step.of("status"),
                                "; or move its data aside: ",
                                Step.of("reset")));
            case ALREADY_MEMBER -> conflict("MEMBER", text, Advice.of("Start it: ", Step.of("start")));
            case OTHER_DATA -> conflict("DATA_PRESENT", dataPresent(folder), "");
            case NO_CLUSTER_CA -> conflict("NO_CLUSTER_CA", text, Advice.of("Create one: ", Step.of("init")));
            case UNFINISHED_JOIN ->
                conflict(
                        "UNFINISHED_JOIN",
                        text,
                        Advice.of(
                                "Repeat the join command, or give the join up: ",
                                Step.of("reset").in(folder.root())));
            case DATA_LOST, IDENTITY_LOST ->
                new AgentException(
                        ErrorKind.REFUSED_UNSAFE,
                        "DATA_LOST",
                        text,
                        Advice.of(PUT_BACK, (etcd ? afterLossOfEtcdMember() : afterLoss(folder))));
            case ETCD_DATA ->
                conflict(
                        "ETCD_DATA",
                        text,
                        Advice.of(
                                "While etcd is running: etcdctl snapshot save FILE. Then: ",
                                Step.of("restore", "FILE").in(Path.of("NEW_DIR")),
                                ". See docs/guides/replace-etcd.md for other ways to migrate."));
            case OF_ETCD_COMMAND ->
                conflict(
                        "ETCD_COMMAND",
                        text,
                        "Start, restart or upgrade the node through its launcher, such as the kubelet or systemd. To restore a"
                                + " backup, start the node first. See docs/guides/etcd-recovery.md.");
            case OF_APPLICATION -> folder.managedByApplication();
            case BACKUP_EXISTS ->
                new AgentException(
                        ErrorKind.REFUSED_UNSAFE,
                        "BACKUP_EXISTS",
                        text,
                        Advice.of(
                                etcd
                                        ? "To restore it, start one member with only itself in --initial-cluster, and then add the others. "
                                        : Advice.of(
                                                "To bring the cluster back, use ", Step.of("restore"), " instead. "),
                                refusal.override()));
            case BACKUP_UNREADABLE ->
                new AgentException(ErrorTranslator.kind(refusal), "BACKUP_UNREADABLE", text, refusal.override());
            case PEERS_RUN -> conflict("PEERS_RUN", text, replace(folder));
            case NO_QUORUM ->
                new AgentException(
                        ErrorKind.NO_LEADER,
                        "NO_QUORUM",
                        text,
                        Advice.of(
                                "Start them, and then this node. ",
                                StorePresence.in(folder.root()) == StorePresence.PRESENT
                                        ? StopAdvice.afterCorruption(folder)
                                        : Advice.of(
                                                "If they cannot regain a quorum: ",
                                                Step.on("an intact member", "recover force-single"),
                                                ".\n",
                                                restoreOrReset(folder))));
            // A cause such as a wrong clock can pass, so the exit code lets a supervisor retry.
            case REJOIN_FAILED ->
                new AgentException(
                        ErrorKind.INTERNAL_ERROR,
                        "JOIN_FAILED",
                        text,
                        Advice.of("If that persists: ", replace(folder)));
        };
    }

    private static AgentException conflict(String code, String text, CharSequence hint) {
        return new AgentException(ErrorKind.CONFLICT, code, text, hint);
    }

    private static String dataPresent(DataFolder folder) {
        try {
            return "Refused to join: the data directory contains "
                    + folder.clusterId()
                            .map(id -> "data of cluster " + LeafIdentity.shortId(id))
                            .orElse("files of an earlier node")
                    + ". Use --reset to move it to " + folder.root() + (InPlaceMove.isNeeded(folder.root()) ? "/" : ".")
                    + "old-<timestamp>";
        } catch (IOException e) {
            return "Refused to join: cannot read the node in the data directory: " + ErrorTranslator.describe(e);
        }
    }

    private static CharSequence replace(DataFolder folder) {
        return Advice.of(
                Step.on("a member", "remove-node", "<name>"),
                ", if this node is still listed; ",
                Step.on("a member", "add-node"),
                "; then here: ",
                Step.of("join", "--reset <token>").in(folder.root()));
    }

    private static CharSequence afterLoss(DataFolder folder) {
        return Advice.of(
                "If other members have the data: ",
                (folder.isInitialised()
                        ? replace(folder)
                        : "run 'etcdctl member remove' and 'etcdctl member add', and start with an empty directory"),
                "\n",
                restoreOrReset(folder));
    }

    private static CharSequence restoreOrReset(DataFolder folder) {
        String target = SharedSettings.lastKnown(folder).text(SettingKey.BACKUP_CONTINUOUS_TARGET);
        return Advice.of(
                "If no member has the data: ",
                Step.of("restore", target.isEmpty() ? "BACKUP" : Step.quoted(target))
                        .in(folder.root()),
                "\nTo give the data up: ",
                Step.of("reset").in(folder.root()));
    }

    private static String afterLossOfEtcdMember() {
        return "Otherwise start with an empty directory or volume, and keep the old one: it may hold backups or remains of the data. If other members have the data, first run 'etcdctl member remove'"
                + " and 'etcdctl member add', unless --quorlite-replicas is set. If no member has the data, the new cluster restores its continuous backup, or else starts empty.";
    }
}
