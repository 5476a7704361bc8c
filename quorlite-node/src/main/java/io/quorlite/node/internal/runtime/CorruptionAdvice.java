package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.LogPosition;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.Suggestion;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.error.ExitCode;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** Chooses the operator's next step after a node has stopped on corrupt data, by the size of its cluster. */
public final class CorruptionAdvice {
    private CorruptionAdvice() {}

    /** Returns the other members, from whichever of a stopped node's files are readable. */
    public static List<Member> others(DataFolder folder) {
        try {
            LogPosition own = new Salvage(folder.root()).position();
            if (own.lastIndex() > 0 || own.members().size() > 1) {
                return own.members().stream()
                        .filter(member -> member.id() != own.memberId())
                        .toList();
            }
        } catch (IOException e) {
            Loggers.getLogger(CorruptionAdvice.class).debug("cannot read the members", e);
        }
        return Peers.lastKnown(folder);
    }

    /** Returns the advice as one line. */
    public static String of(DataFolder folder) {
        String directory = Suggestion.dataDir(folder.root());
        String salvage = SalvageRequest.ifNeededIn(folder)
                        .map(request -> request.instructions() + ", or outside a container run ")
                        .orElse("")
                + "node-agent recover salvage" + directory;
        int others = others(folder).size();
        if (others == 0) {
            return "This node is the only member. To keep the intact data and list any loss: " + salvage;
        }
        String replace = Files.isDirectory(folder.pki())
                ? Suggestion.on("a member", "remove-node <name>") + "; " + Suggestion.on("a member", "add-node")
                        + "; then here: node-agent join --reset <token>" + directory
                : "run 'etcdctl member remove' and 'etcdctl member add', and start it with an empty directory";
        return "The cluster has " + (others + 1) + " members. If the others have a quorum, replace this one: " + replace
                + ". If they cannot regain one: " + Suggestion.on("an intact member", "recover force-single")
                + ". If no member is intact: " + salvage;
    }

    /** Returns the error with the advice, for a failure that {@link #isCorruption} accepts. */
    public static AgentException explain(DataFolder folder, Exception failure) {
        return new AgentException(ExitCode.CORRUPTION, ErrorTranslator.describe(failure) + ". " + of(folder));
    }

    /** Returns whether the datastore has reported corrupt files. */
    public static boolean isCorruption(Throwable failure) {
        return !(failure instanceof AgentException) && ErrorTranslator.exitCode(failure) == ExitCode.CORRUPTION;
    }
}
