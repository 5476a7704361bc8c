package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.datastore.Databases.Export;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.MemberDatabases;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import java.io.IOException;
import java.util.List;

/** The routes that list, drop and export SQL databases. SQL statements do not use the admin API. */
public final class DatabaseRoutes {
    public static final String PATH = "/v1/databases";

    private static final String STALE = "stale";
    private static final String ONE = PATH + "/{name}";

    private final MemberDatabases databases;
    private final BackupRoute backups;

    /** The response that lists the names of the SQL databases, sorted. */
    public record Names(List<String> databases) {}

    private DatabaseRoutes(MemberDatabases databases, BackupRoute backups) {
        this.backups = backups;
        this.databases = databases;
    }

    /** Adds the routes. {@code backups} decides whether a plain file may leave the node. */
    public static void add(Routes routes, MemberDatabases databases, BackupRoute backups) {
        DatabaseRoutes of = new DatabaseRoutes(databases, backups);
        routes.add("GET", PATH, request -> new Names(databases.names()))
                .add("DELETE", ONE, of::drop)
                .add("POST", fileOf("{name}"), of::file);
    }

    /** Returns the admin API path of the SQL database with the given name. */
    public static String pathOf(String name) {
        return PATH + "/" + name;
    }

    /** Returns the admin API path that exports an SQL database as a plain SQLite file. */
    private static String fileOf(String name) {
        return pathOf(name) + "/file";
    }

    /**
     * Returns the admin API path and query that export an SQL database as a plain SQLite file.
     *
     * @param stale whether the node may export its local data even if that lacks committed writes
     * @param plaintext whether the operator accepts the plain file from a node that has a passphrase
     */
    public static String fileOf(String name, boolean stale, boolean plaintext) {
        return fileOf(name) + "?" + STALE + "=" + stale + "&" + BackupRoute.PLAINTEXT + "=" + plaintext;
    }

    private Object drop(AdminRequest request) throws InterruptedException {
        String name = request.parameter("name");
        if (!DatastoreWaits.awaitResult(databases.drop(name), "dropping database " + name)) {
            throw missing(databases, name);
        }
        return new Names(databases.names());
    }

    private Object file(AdminRequest request) throws IOException {
        backups.requirePlaintextAccepted(request);
        String name = request.parameter("name");
        try {
            return AdminReply.file(databases.openFile(name, request.flag(STALE) ? Export.STALE : Export.WHOLE));
        } catch (DatastoreException e) {
            Advice message = Advice.of("Cannot export database " + name + ": ", ErrorTranslator.advice(e));
            throw switch (e.kind()) {
                case KEY_NOT_FOUND -> missing(databases, name);
                case OVERLOADED -> new AgentException(ErrorKind.CONFLICT, "EXPORT_UNDER_WAY", message, "");
                case NO_LEADER ->
                    new AgentException(
                            ErrorKind.NO_LEADER,
                            "MAY_LACK_WRITES",
                            message,
                            "Use --stale to export this node's local data, which may lack recent writes.");
                case CORRUPT ->
                    new AgentException(
                            ErrorKind.CORRUPTION,
                            "LACKS_WRITES",
                            message,
                            "If no other node has more complete data, use --stale to export this node's local data.");
                default -> e;
            };
        }
    }

    static AgentException missing(MemberDatabases databases, String name) {
        List<String> names = databases.names();
        return new AgentException(
                ErrorKind.USAGE,
                "NO_DATABASE",
                "Database " + name + " does not exist.",
                names.isEmpty()
                        ? "The cluster has no SQL databases yet."
                        : "Existing databases: " + String.join(", ", names));
    }
}
