package io.quorlite.node.internal.admin.routes;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.BackupFacts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.RestoreProgress;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.backup.StoredAccess;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.cluster.settings.ClusterSettings;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Restores the running cluster from a backup that a client uploads. If the client disconnects before the restore is
 * committed, nothing changes.
 */
public final class RestoreRoute {
    public static final String PATH = "/v1/restore";
    public static final String PLAN = PATH + "/plan";
    public static final String UNDO = PATH + "/undo/";

    private final MemberStore store;

    private final RestoredPolicy policy;
    private final LongConsumer restored;

    private RestoreRoute(MemberStore store, ClusterSettings settings, LongConsumer restored) {
        this.policy = new RestoredPolicy(store, settings);
        this.store = store;
        this.restored = restored;
    }

    /**
     * Adds the admin API routes that restore a backup into the running cluster.
     *
     * @param staging the local directory for the uploaded backup; files left there by a crash are removed at startup
     * @param restored called with the revision that the restored cluster continues from
     */
    public static void add(
            Routes routes, MemberStore store, ClusterSettings settings, Path staging, LongConsumer restored) {
        RestoreRoute route = new RestoreRoute(store, settings, restored);
        routes.addUpload("POST", PATH, staging, route::restore)
                .add("POST", PLAN, route::plan)
                .add("GET", RestoredPolicy.PATH, request -> route.policy.current())
                .add("GET", UNDO + "{revision}", route::undo)
                .add("GET", PATH, request -> route.progress());
        KeyRestoreRoutes.add(routes, store, staging);
    }

    /**
     * The result of a restore.
     *
     * @param revision the revision that the cluster continues from
     */
    public record Restored(long revision) {}

    private Object plan(AdminRequest request) {
        BackupFacts backup = request.body(BackupFacts.class);
        if (backup.bytes() <= 0 || backup.revision() <= 0) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "MALFORMED",
                    "The restore plan request must include the backup's size (bytes) and revision, both"
                            + " greater than 0.",
                    "");
        }
        try {
            return store.planRestore(backup, options(request));
        } catch (IllegalArgumentException e) {
            throw invalidBump(e);
        } catch (DatastoreException e) {
            throw toAgentException(e);
        }
    }

    /** Returns the query that passes {@code options} to {@link #PATH} or {@link #PLAN}. */
    public static String query(RestoreOptions options) {
        return "?otherCluster=" + options.otherCluster() + "&unreachableMembers=" + options.unreachableMembers()
                + "&bumpRevision=" + options.bumpRevision() + "&revertUsers=" + options.revertUsers();
    }

    private static RestoreOptions options(AdminRequest request) {
        boolean all = request.flag("force");
        return new RestoreOptions(
                all || request.flag("otherCluster"),
                all || request.flag("unreachableMembers"),
                Long.parseLong(request.query()
                        .getOrDefault("bumpRevision", List.of("0"))
                        .get(0)),
                request.flag("revertUsers"));
    }

    /** Returns the usage error for a {@code --bump-revision} value that is not a number or is out of range. */
    public static AgentException invalidBump(IllegalArgumentException e) {
        return new AgentException(ErrorKind.USAGE, "MALFORMED", "--bump-revision: " + e.getMessage() + ".", "");
    }

    private Object undo(AdminRequest request) {
        String revision = request.parameter("revision");
        if (!revision.matches("\\d{1,18}")) {
            throw new AgentException(ErrorKind.USAGE, "MALFORMED", "The revision must be a number.", "");
        }
        return store.preRestoreData().outcome(Long.parseLong(revision));
    }

    private Object progress() {
        return store.restoreProgress().orElse(new RestoreProgress(0, 0));
    }

    private Object restore(AdminRequest request, Path file) throws IOException, InterruptedException {
        try {
            // read these first, because the file disappears if the client disconnects
            String continues =
                    request.query().getOrDefault("continues", List.of("")).get(0);
            String covers = request.query().getOrDefault("covers", List.of("")).get(0);
            boolean other = !EtcdSnapshot.isEtcdSnapshot(file)
                    && (BackupFiles.read(file).clusterId() != store.status().clusterId() || !continues.isEmpty());
            Inventory inventory = other ? Inventory.ofBackup(file) : null;
            boolean tokens = other && !policy.access().knows(StoredAccess.ofBackup(file));
            long revision = store.restoreCluster(file, options(request), sentBytes -> requireClient(file));
            restored.accept(revision);
            if (inventory != null) {
                policy.adopt(inventory, continues.isEmpty() ? "" : continues + covers, tokens);
            }
            return new Restored(revision);
        } catch (IllegalArgumentException e) {
            throw invalidBump(e);
        } catch (DamagedBackupException e) {
            throw new AgentException(
                    ErrorKind.CORRUPTION, "DAMAGED_BACKUP", "The backup cannot be used: " + e.getMessage() + ".", "");
        } catch (DatastoreException e) {
            throw toAgentException(e);
        }
    }

    private static void requireClient(Path file) {
        if (Files.notExists(file)) {
            throw new AgentException(
                    ErrorKind.INTERRUPTED,
                    "CLIENT_GONE",
                    "The restore was cancelled because the client disconnected; nothing was restored.",
                    "");
        }
    }

    private static AgentException toAgentException(DatastoreException e) {
        String problem = "Refused: " + e.getMessage() + ".";
        return switch (e.kind()) {
            case MEMBERSHIP -> new AgentException(ErrorKind.REFUSED_UNSAFE, "RESTORE_REFUSED", problem, "");
            case NO_SPACE -> new AgentException(ErrorKind.NO_SPACE, "NO_SPACE", problem, "");
            case OVERLOADED -> new AgentException(ErrorKind.CONFLICT, "RESTORE_UNDER_WAY", problem, "Try again later.");
            case NO_LEADER, LEADER_CHANGED, TIMEOUT ->
                new AgentException(ErrorKind.NO_LEADER, "NO_LEADER", problem, "");
            case OUTCOME_UNKNOWN ->
                new AgentException(
                        ErrorKind.TIMEOUT,
                        "OUTCOME_UNKNOWN",
                        "It is not known whether the backup was restored: " + e.getMessage() + ".",
                        Advice.of("Check the current state: ", Step.of("status")));
            default -> throw e;
        };
    }
}
