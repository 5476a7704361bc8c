package io.quorlite.node.internal.admin.routes;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.data.backup.ClusterSchedule;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.system.SystemTxn;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shows and changes the cluster-wide schedule of automatic backups. */
public final class BackupScheduleRoute {
    public static final String PATH = "/v1/backups/schedule";

    private static final long SYNC_SECONDS = 5;

    private final SystemRecords records;
    private final Supplier<BackupSettings> settings;

    /**
     * Creates the route.
     *
     * @param settings supplies this node's backup configuration
     */
    public BackupScheduleRoute(SystemRecords records, Supplier<BackupSettings> settings) {
        this.records = records;
        this.settings = settings;
    }

    /**
     * The backup schedule in effect, as the admin API returns it.
     *
     * @param every the interval in seconds
     * @param forCluster true if an operator set the schedule for the whole cluster; false if it comes from the
     *     responding node's configuration
     * @param hereOn whether automatic backups are enabled on the responding node
     * @param hereDirectory the responding node's backup directory
     */
    public record Schedule(
            boolean on,
            long every,
            int keep,
            boolean forCluster,
            boolean hereOn,
            String hereDirectory,
            BackupStatus status) {}

    /** A request to change the backup schedule. A null field keeps its current value. */
    public record Change(
            @Nullable Boolean on,
            @Nullable Long every,
            @Nullable Integer keep) {}

    public Object show(AdminRequest request) throws Exception {
        records.sync().get(SYNC_SECONDS, TimeUnit.SECONDS);
        return scheduleResponse();
    }

    public Object change(AdminRequest request) throws Exception {
        Change change = request.body(Change.class);
        var unused = records.sync().get(SYNC_SECONDS, TimeUnit.SECONDS);
        ClusterSchedule known = effectiveSchedule();
        long everyMillis = change.every() == null ? known.everyMillis() : checkedMillis(change.every());
        int keep = change.keep() == null ? known.keep() : change.keep();
        if (keep < 1 || keep > BackupSettings.KEEP_MAX) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "the number of backups to keep must be between 1 and " + BackupSettings.KEEP_MAX + ", not " + keep);
        }
        ClusterSchedule next = new ClusterSchedule(change.on() == null ? known.on() : change.on(), everyMillis, keep);
        var unusedOutcome = DatastoreWaits.awaitResult(
                records.commit(SystemTxn.put(ClusterSchedule.RECORD, next.encode())), "saving the backup schedule");
        return scheduleResponse();
    }

    private static long checkedMillis(long seconds) {
        Duration every = Duration.ofSeconds(Math.min(Math.max(0, seconds), Integer.MAX_VALUE));
        if (!BackupSettings.isInterval(every)) {
            throw new AgentException(
                    ErrorKind.USAGE, "the backup interval must be between 5 s and 366 d, not " + seconds + " s");
        }
        return every.toMillis();
    }

    private Schedule scheduleResponse() {
        BackupSettings own = settings.get();
        Optional<ClusterSchedule> set = ClusterSchedule.of(records.get(ClusterSchedule.RECORD));
        ClusterSchedule schedule = effectiveSchedule();
        return new Schedule(
                schedule.on(),
                schedule.everyMillis() / 1_000,
                schedule.keep(),
                set.isPresent(),
                own.on(),
                own.directory(),
                BackupStatus.of(records, Instant.now()));
    }

    private ClusterSchedule effectiveSchedule() {
        return ClusterSchedule.of(records.get(ClusterSchedule.RECORD))
                .orElseGet(() -> settings.get().schedule());
    }
}
