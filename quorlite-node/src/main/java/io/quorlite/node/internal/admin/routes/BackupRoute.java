package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.Futures;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The admin API route that creates a backup of this node and streams it to the client. The temporary backup file is
 * unlinked while open, so its disk space is freed when the connection closes.
 */
public final class BackupRoute {
    public static final String PATH = "/v1/backups";

    /** The path for a backup in etcd's snapshot format. */
    public static final String ETCD_PATH = PATH + "/etcd";

    /** The flag with which a client accepts a plain backup from a node that has a passphrase. */
    public static final String PLAINTEXT = "plaintext";

    /** The error code for a request that lacks {@link #PLAINTEXT}. */
    public static final String ENCRYPTION_REQUIRED = "ENCRYPTION_REQUIRED";

    /** The flag with which a client accepts a backup that may lack acknowledged writes. */
    public static final String STALE = "stale";

    private static final String WITHOUT = "without";

    private final MemberStore store;
    private final BooleanSupplier encrypts;
    private final Runnable onCreated;

    /**
     * Creates the route.
     *
     * @param encrypts whether the node has a passphrase for its backups
     * @param onCreated called after each backup is created
     */
    public BackupRoute(MemberStore store, BooleanSupplier encrypts, Runnable onCreated) {
        this.encrypts = encrypts;
        this.store = store;
        this.onCreated = onCreated;
    }

    /**
     * Adds the routes that create backups.
     *
     * @param clusterCa exports the cluster's CA, or throws an {@link AgentException} if the node has none
     */
    public void addTo(Routes routes, Callable<byte[]> clusterCa) {
        routes.add("POST", PATH, this::create)
                .add("POST", ETCD_PATH, this::createForEtcd)
                .add("POST", ClusterCaRoute.PATH, new ClusterCaRoute(store.system(), clusterCa)::export);
    }

    /** Returns the request path for a backup that excludes the given SQL databases. */
    public static String without(Collection<String> databases) {
        return databases.stream()
                .map(name -> WITHOUT + "=" + URLEncoder.encode(name, StandardCharsets.UTF_8))
                .collect(Collectors.joining("&", PATH + "?", ""));
    }

    public Object create(AdminRequest request) throws IOException {
        Set<String> without = Set.copyOf(request.query().getOrDefault(WITHOUT, List.of()));
        return streamBackup(request, level -> store.openBackup(without, level));
    }

    public Object createForEtcd(AdminRequest request) throws IOException {
        return streamBackup(request, store::openEtcdSnapshot);
    }

    private interface Source {
        FileChannel open(ReadLevel level) throws IOException;
    }

    /** Throws if the node has a passphrase, and the client has not accepted a plain copy of the data. */
    public void requirePlaintextAccepted(AdminRequest request) {
        if (encrypts.getAsBoolean() && !request.flag(PLAINTEXT)) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    ENCRYPTION_REQUIRED,
                    "Refused: the node has backup.passphraseFile, but this copy would not be encrypted.",
                    Advice.of(
                            "For an encrypted backup: ",
                            Step.of("backup create"),
                            ". For a plain copy, add the parameter plaintext=true."));
        }
    }

    /** Waits until this node has applied all acknowledged writes, and throws if no quorum confirms that. */
    private void requireCurrent() {
        try {
            var unused = store.checkLinearizable().join();
        } catch (CompletionException e) {
            throw new AgentException(
                    ErrorKind.NO_LEADER,
                    "MAY_LACK_WRITES",
                    Advice.of(
                            "Cannot create the backup, because this node may lack acknowledged writes: ",
                            ErrorTranslator.advice(Futures.unwrap(e))),
                    "Use a node that has a quorum. To back up this node's local data anyway, add --stale.");
        }
    }

    private AdminReply streamBackup(AdminRequest request, Source source) throws IOException {
        requirePlaintextAccepted(request);
        if (!request.flag(STALE)) {
            requireCurrent();
        }
        try {
            AdminReply reply =
                    AdminReply.file(source.open(request.flag(STALE) ? ReadLevel.SERIALIZABLE : ReadLevel.LINEARIZABLE));
            onCreated.run();
            return reply;
        } catch (DatastoreException e) {
            if (e.kind() == DatastoreException.Kind.OVERLOADED) {
                throw new AgentException(
                        ErrorKind.CONFLICT, "BACKUP_UNDER_WAY", "Cannot create the backup: " + e.getMessage(), "");
            }
            if (e.kind() == DatastoreException.Kind.KEY_NOT_FOUND) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "NO_DATABASE",
                        "Cannot create the backup: " + e.getMessage() + ".",
                        Advice.of("List the databases: ", Step.of("sql list")));
            }
            throw e;
        }
    }
}
