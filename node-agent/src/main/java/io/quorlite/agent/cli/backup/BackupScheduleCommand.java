package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.BackupScheduleRoute;
import io.quorlite.node.internal.admin.routes.BackupScheduleRoute.Change;
import io.quorlite.node.internal.admin.routes.BackupScheduleRoute.Schedule;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup schedule}: shows and sets the schedule of automatic backups. */
@Command(name = "schedule")
final class BackupScheduleCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Whether automatic backups are enabled. */
    enum Switch {
        ON,
        OFF
    }

    @Parameters(paramLabel = "on|off", arity = "0..1", description = "Enable or disable scheduled backups.")
    @Nullable Switch state;

    @Option(names = "--every", paramLabel = "TIME", description = "The interval between backups, such as 12h.")
    @Nullable String every;

    @Option(names = "--keep", paramLabel = "N", description = "The number of scheduled backups to keep.")
    @Nullable Integer keep;

    @Override
    public ExitCode execute() {
        Change change = change();
        AdminClient node = AdminClients.open(this);
        Schedule schedule = change == null
                ? node.get(BackupScheduleRoute.PATH, Schedule.class, timeout(LIMIT))
                : node.post(BackupScheduleRoute.PATH, change, Schedule.class, timeout(LIMIT));
        if (global.output.isMachine()) {
            printResult("BackupSchedule", schedule);
        } else if (global.output == OutputForm.QUIET) {
            out().println(schedule.on() ? DurationText.format(Duration.ofSeconds(schedule.every())) : "off");
        } else {
            show(schedule);
        }
        return ExitCode.OK;
    }

    /**
     * Returns the schedule change that the arguments request, or null if there are no arguments and the command only
     * shows the schedule.
     */
    private @Nullable Change change() {
        if (state == null && every == null && keep == null) {
            return null;
        }
        if (every != null && every.matches("[\\d.\\s]*")) {
            throw new AgentException(
                    ErrorKind.USAGE, "--every: '" + every + "' has no unit; use a duration such as 12h or 1d");
        }
        Duration interval = every == null ? null : DurationText.parse("--every", every, "h");
        if (interval != null && !BackupSettings.isInterval(interval)) {
            throw new AgentException(ErrorKind.USAGE, "--every: must be between 5s and 366d, not " + every);
        }
        if (interval != null && state == Switch.OFF) {
            throw new AgentException(ErrorKind.USAGE, "--every cannot be combined with 'off'; omit one of them");
        }
        Boolean on = state == null ? (interval == null ? null : true) : (Boolean) (state == Switch.ON);
        return new Change(on, interval == null ? null : interval.toSeconds(), keep);
    }

    private void show(Schedule schedule) {
        BackupStatus status = schedule.status();
        line(
                "every",
                schedule.on()
                        ? interval(schedule)
                        : "never, because scheduled backups are off; to enable them: "
                                + suggest("backup schedule", "on"));
        line("last", last(status));
        if (status.file() != null) {
            line("", status.file() + " on " + status.node());
        }
        if (schedule.on()) {
            line("next", status.underWay() ? "in progress" : next(status));
        }
        if (status.failure() != null) {
            line("failed", hint(status.failure()));
            line(
                    "",
                    "to use another directory: "
                            + SuggestedCommands.on("the node that failed", "config set backup.directory=DIR"));
        }
        if (schedule.on() && !schedule.hereOn()) {
            line("here", "this node creates no scheduled backups: its backup.schedule is off");
        }
    }

    private void line(String label, String text) {
        out().println(String.format("%-8s", label) + text);
    }

    private static String interval(Schedule schedule) {
        return DurationText.format(Duration.ofSeconds(schedule.every())) + ", keeping "
                + (schedule.keep() == 1 ? "the newest backup" : "the newest " + schedule.keep() + " backups");
    }

    private static String last(BackupStatus status) {
        return status.age() == null || status.sizeBytes() == null
                ? "no backup yet"
                : status.age() + " ago, revision " + status.revision() + ", " + Sizes.format(status.sizeBytes());
    }

    private static String next(BackupStatus status) {
        Duration left =
                status.next() == null ? Duration.ZERO : Duration.between(Instant.now(), Instant.parse(status.next()));
        if (status.failure() != null) {
            return "a retry, within 1 h";
        }
        return left.toSeconds() > 0 ? "in " + DurationText.format(left) : "within about 10 min";
    }
}
