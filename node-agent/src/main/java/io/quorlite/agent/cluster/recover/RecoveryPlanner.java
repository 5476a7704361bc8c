package io.quorlite.agent.cluster.recover;

import static io.quorlite.common.internal.Step.quoted;

import io.quorlite.agent.cluster.recover.RecoverySurvey.Replica;
import io.quorlite.agent.cluster.recover.RecoverySurvey.Source;
import io.quorlite.agent.cluster.recover.RecoverySurvey.State;
import io.quorlite.internal.raft.history.LogHistory.Ancestry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The decision of {@code node-agent recover}: which copy has the most complete data, and which steps recover the
 * cluster with the least loss. {@link ReplicaComparison} compares the logs. A backup's relation to a log is unknown,
 * unless its lineage proves that it has diverged. Pure.
 */
public final class RecoveryPlanner {
    /**
     * The advice for an operator.
     *
     * @param mostComplete the name or location of the most complete copy that was found, or null if that is unknown
     * @param finding the sentences that justify {@code mostComplete}
     * @param steps the alternatives, with the least destructive one first
     */
    public record Plan(@Nullable String mostComplete, String finding, List<Step> steps) {}

    /** An alternative, with its condition and its commands in order. */
    public record Step(String text, List<Command> commands) {
        Step(String text, Command... commands) {
            this(text, List.of(commands));
        }
    }

    /**
     * A command of {@code node-agent}.
     *
     * @param host the host to run the command on, or empty for the local node
     * @param arguments quoted for a shell
     */
    public record Command(String host, String name, List<String> arguments) {
        Command(String host, String name, String... arguments) {
            this(host, name, List.of(arguments));
        }
    }

    private static final String HERE = "";
    private static final String IF_LOST = "Only if a quorum cannot start again, ";

    private final RecoverySurvey survey;
    private final Replica local;
    private final List<Replica> members;
    private final List<LogEnd> logs;
    private final List<String> comparison;

    private RecoveryPlanner(RecoverySurvey survey, List<String> comparison) {
        this.survey = survey;
        this.comparison = comparison;
        local = survey.local();
        members = Stream.concat(Stream.of(local), survey.peers().stream()).toList();
        logs = members.stream().map(Replica::log).filter(Objects::nonNull).toList();
    }

    /** @param comparison the options that have named the other members' logs, quoted for a shell */
    public static Plan plan(RecoverySurvey survey, List<String> comparison) {
        return new RecoveryPlanner(survey, comparison).plan();
    }

    private Plan plan() {
        List<Replica> serving = in(State.SERVING);
        if (!serving.isEmpty()) {
            String name = serving.get(0).name();
            if (!survey.warnings().isEmpty()) {
                return unknown(
                        "The cluster of " + name + " serves requests, but a backup may have writes that it lacks.",
                        List.of(new Step(
                                "The status names that backup, and the choices.", new Command(HERE, "status"))));
            }
            return new Plan(
                    name,
                    "The cluster of " + name + " has a quorum and serves requests, so it needs no recovery.",
                    List.of(besideQuorum(name)));
        }
        if (local.state() == State.REMOVED) {
            return unknown(
                    "This node's data is outdated, and no member was found serving.", List.of(rejoin("a member")));
        }
        if (local.state() == State.UNFINISHED) {
            return unknown(
                    "This node's data is not complete yet.",
                    List.of(startLocal("A start continues the operation, or says how to continue it.")));
        }
        if (local.state() == State.UNREADABLE) {
            return unknown(
                    "This node's data cannot be read, but may be intact.",
                    List.of(new Step("Check the directory's permissions and its mount, and run this command again. If"
                            + " the disk is lost, run the command on another member, or else on a fresh host.")));
        }
        return survey.peers().isEmpty() ? ofOnlyNode() : withoutQuorum();
    }

    private Step besideQuorum(String serving) {
        return switch (local.state()) {
            case SERVING, RUNNING -> status(HERE);
            case REMOVED, NO_NODE -> rejoin(serving);
            case STOPPED -> startLocal("This node catches up after a start.");
            default ->
                startLocal("After a start, this node gets its data from the cluster, or says how to replace it.");
        };
    }

    private Plan ofOnlyNode() {
        Source diverged =
                survey.backups().stream().filter(Source::diverged).findFirst().orElse(null);
        if (diverged != null) {
            return unknown(
                    diverged.location() + " may have writes that " + local.name()
                            + " lacks, because the node's disk was"
                            + " rolled back or a copy of the node wrote that backup.",
                    List.of(
                            startLocal("A start serves the node's own data, and keeps that backup."),
                            new Step(
                                    "To continue with that backup instead, preview its restore, and then repeat the"
                                            + " command without --dry-run.",
                                    preview(diverged))));
        }
        String besideBackups = survey.backups().isEmpty() ? "" : " Whether a backup has other changes is unknown.";
        return switch (local.state()) {
            case RUNNING -> unknown("The only member runs, so its log cannot be read.", List.of(status(HERE)));
            case STOPPED ->
                new Plan(
                        local.name(),
                        local.name() + " is the only member, and its Raft log is readable." + besideBackups,
                        List.of(startLocal("A start loses nothing.")));
            case CORRUPT -> unknown("The only member is corrupt." + besideBackups, List.of(salvage("")));
            default -> fromBackups();
        };
    }

    private Plan fromBackups() {
        List<Source> all = survey.backups();
        String mount = (local.state() == State.NO_NODE
                        ? "A surviving member may have newer data than any backup: run this command on its host, with"
                                + " its --data-dir. "
                        : "")
                + "If a volume is not mounted, mount it, and run this command again. Otherwise ";
        if (all.size() == 1) {
            return new Plan(all.get(0).location(), "No other copy was found.", List.of(restore(mount)));
        }
        return unknown(
                all.isEmpty()
                        ? "No data and no backup were found."
                        : "Revisions and times do not prove that one backup contains another.",
                List.of(restore(mount)));
    }

    private Plan withoutQuorum() {
        LogEnd best = logs.stream()
                .filter(log -> ReplicaComparison.isMostUpToDate(log, othersThan(log)))
                .findFirst()
                .orElse(null);
        // a rolled-back member can win the election, and then overwrites the committed entries that it lacks
        boolean rolledBack = logs.stream()
                .anyMatch(
                        log -> othersThan(log).stream().anyMatch(other -> ReplicaComparison.isRolledBack(log, other)));
        List<Step> steps = new ArrayList<>();
        List<Replica> down = in(State.STOPPED, State.UNREACHABLE);
        if (down.isEmpty()) {
            in(State.RUNNING).stream().limit(1).forEach(member -> steps.add(status(hostOf(member))));
        } else if (!rolledBack) {
            steps.add(start(down));
        }
        for (Replica member : in(State.UNQUERIED)) {
            steps.add(new Step(
                    "Check whether " + member.name() + " has a quorum.", new Command(member.name(), "status")));
        }
        if (!in(State.RUNNING, State.UNQUERIED).isEmpty()) {
            steps.add(stopAndInspect());
            return unknown("The log of a running member cannot be compared.", steps);
        }
        if (logs.isEmpty()) {
            steps.add(new Step(
                    IF_LOST + "continue on a member whose data is intact.", new Command("that member", "recover")));
            String last = "Only if no member is intact, ";
            steps.add(local.state() == State.CORRUPT ? salvage(last) : restore(last));
            return unknown("No member's log could be read from this host.", steps);
        }
        if (best == null) {
            steps.add(new Step(
                    "Keep a copy of each directory. Then continue on the member whose writes you want to keep, and"
                            + " compare no other member.",
                    new Command("that member", "recover")));
            return unknown("The logs have diverged: each lacks committed writes of another.", steps);
        }
        steps.add(forceSingle(
                best, rolledBack ? "Do not start the members, because one was rolled back. Instead " : IF_LOST));
        return judge(best, steps);
    }

    private Plan judge(LogEnd best, List<Step> steps) {
        List<String> unproven = new ArrayList<>(ReplicaComparison.uninspected(best, logs));
        othersThan(best).stream()
                .filter(other -> !List.of(Ancestry.SAME, Ancestry.CONTAINS)
                        .contains(best.runs().relationTo(other.runs().upTo(other.committedIndex()))))
                .forEach(other -> unproven.add(other.name()));
        if (!survey.backups().isEmpty()) {
            unproven.add("the backups");
        }
        return new Plan(
                best.name(),
                best.name()
                        + (logs.size() == 1
                                ? " has the only log that was read."
                                : " has the most up-to-date log that was read.")
                        + (unproven.isEmpty()
                                ? ""
                                : " It may lack writes that " + String.join(" or ", unproven) + " received."),
                steps);
    }

    private Step start(List<Replica> down) {
        String text = "Start the members that are down. Only that keeps every acknowledged write.";
        if (survey.otherStart() != null) {
            return new Step(text + " " + survey.otherStart() + ", and do the same for the other members.");
        }
        return new Step(
                text + " On another host, add its --data-dir.",
                down.stream()
                        .map(one -> new Command(hostOf(one), "start", "--wait", "none"))
                        .toList());
    }

    private Step stopAndInspect() {
        List<Command> commands = new ArrayList<>();
        List<String> positions = new ArrayList<>(comparison);
        for (Replica running : in(State.RUNNING, State.UNQUERIED)) {
            if (survey.otherStart() == null) {
                commands.add(new Command(hostOf(running), "stop", "--yes"));
            }
            if (!running.equals(local)) {
                String file = quoted(running.name() + ".json");
                commands.add(new Command(running.name(), "recover inspect", "-o", "json", ">", file));
                positions.addAll(List.of("--position", file));
            }
        }
        commands.add(new Command(HERE, "recover", positions));
        return new Step(
                IF_LOST + "stop the survivors, and compare their logs on this host. Copy any files here.", commands);
    }

    private Step forceSingle(LogEnd best, String condition) {
        if (!best.equals(local.log())) {
            return new Step(condition + "continue on " + best.name() + ".", new Command(best.name(), "recover"));
        }
        List<String> uninspected = ReplicaComparison.uninspected(best, logs);
        return new Step(
                condition + "make " + best.name() + " a new cluster."
                        + (uninspected.isEmpty()
                                ? ""
                                : " Writes that only " + String.join(", ", uninspected) + " received are lost. If such"
                                        + " a member's disk is intact, compare it first with --position or --compare."),
                new Command(
                        HERE,
                        "recover force-single",
                        Stream.concat(comparison.stream(), Stream.of("--i-accept-data-loss"))
                                .toList()));
    }

    /** Offers each continuous backup, and the latest file. A file of the local node's cluster is preferred. */
    private Step restore(String condition) {
        if (survey.backups().isEmpty()) {
            return new Step(condition + "name the directory or S3 prefix of your backups with --backups.");
        }
        Stream<Source> file = survey.backups().stream()
                .filter(source -> !source.continuous())
                .sorted(Comparator.comparing(source -> !source.clusterId().equals(local.clusterId())))
                .limit(1);
        List<Command> previews = Stream.concat(survey.backups().stream().filter(Source::continuous), file)
                .map(RecoveryPlanner::preview)
                .toList();
        return new Step(
                condition + "preview a restore, and then repeat the command without --dry-run."
                        + (local.state() == State.NO_NODE
                                ? " Add --name and --advertise to choose the node's identity."
                                : ""),
                previews);
    }

    private static Command preview(Source source) {
        List<String> arguments = new ArrayList<>(List.of(quoted(source.location())));
        if (source.timeline() != 0) {
            arguments.addAll(List.of("--timeline", Integer.toString(source.timeline())));
        }
        arguments.addAll(source.options());
        arguments.add("--dry-run");
        return new Command(HERE, "restore", arguments);
    }

    private static Step salvage(String condition) {
        return new Step(
                (condition.isEmpty() ? "List" : condition + "list")
                        + " what a salvage would lose, and then repeat the command without --dry-run. A salvage keeps"
                        + " all intact data, whereas a restore loses every write after the backup.",
                new Command(HERE, "recover salvage", "--dry-run"));
    }

    private static Step rejoin(String member) {
        return new Step(
                "Join the cluster again with a new token. The join moves this node's old data aside.",
                new Command(member, "add-node"),
                new Command(HERE, "join", "--reset", "TOKEN"));
    }

    private static Step status(String host) {
        return new Step("The status names any remaining problem.", new Command(host, "status"));
    }

    private Step startLocal(String text) {
        return survey.otherStart() == null
                ? new Step(text, new Command(HERE, "start"))
                : new Step(text + " " + survey.otherStart() + ".");
    }

    private static Plan unknown(String finding, List<Step> steps) {
        return new Plan(null, finding, steps);
    }

    private List<Replica> in(State... states) {
        return members.stream()
                .filter(one -> List.of(states).contains(one.state()))
                .toList();
    }

    private List<LogEnd> othersThan(LogEnd log) {
        return logs.stream().filter(other -> !other.equals(log)).toList();
    }

    private String hostOf(Replica member) {
        return member.equals(local) ? HERE : member.name();
    }
}
