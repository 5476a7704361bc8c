package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.ComparedKey;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.node.internal.support.kubernetes.KubernetesKey;
import io.quorlite.node.internal.support.kubernetes.KubernetesLayout;
import java.io.IOException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Orders the writes of a partial restore for the controllers of a running Kubernetes cluster. The garbage collector
 * deletes an object whose owner does not exist, and a controller replaces a dependent that does not exist. So each
 * dependent is written directly after its owner. Otherwise keys are written in the order in which they were created.
 * That order also puts owners first if the values are encrypted, unless an owner adopted an older object.
 */
final class WriteOrder {
    private static final int NAMESPACES = 0;

    /**
     * The position in the write order of the objects that controllers create in a new namespace: the default service
     * account and {@code kube-root-ca.crt}. They must be written before a controller can react.
     */
    private static final int NAMESPACE_DEFAULTS = 1;

    private static final int OBJECTS = 2;
    private static final int EVENTS = 3;
    private static final int DELETIONS = 4;

    /** The length of the longest chain of owners that is followed. It also ends the search in a cycle. */
    private static final int OWNER_DEPTH_MAX = 15;

    private static final String FOLLOW_OWNERS = """
            UPDATE steps SET position = latest.position + 1
            FROM (SELECT o.step, max(s.position) AS position FROM owners o JOIN steps s USING (uid) GROUP BY o.step) latest
            WHERE id = latest.step AND steps.position <> latest.position + 1""";

    private WriteOrder() {}

    /** Receives the changes in the order in which they must be written. */
    interface Visitor {
        void visit(ComparedKey change) throws SQLException, InterruptedException;
    }

    /** Visits all changes of a finished comparison. Can be called once for each comparison. */
    static void forEach(KeyDiff diff, KubernetesLayout layout, Visitor visitor)
            throws SQLException, IOException, InterruptedException {
        diff.execute("CREATE TABLE steps (id INTEGER PRIMARY KEY, phase, position, uid TEXT);"
                + " CREATE TABLE owners (step, uid TEXT)");
        addSteps(diff, layout);
        try (Statement statement = diff.connection().createStatement()) {
            statement.executeUpdate("CREATE INDEX steps_uid ON steps (uid) WHERE uid IS NOT NULL");
            int depth = 0;
            while (depth < OWNER_DEPTH_MAX && statement.executeUpdate(FOLLOW_OWNERS) > 0) {
                depth++;
            }
            try (ResultSet rows = statement.executeQuery("SELECT id FROM steps ORDER BY phase, position, id")) {
                while (rows.next()) {
                    visitor.visit(diff.change(rows.getLong(1)));
                }
            }
        }
    }

    private static void addSteps(KeyDiff diff, KubernetesLayout layout) throws SQLException, IOException {
        try (PreparedStatement step = diff.connection()
                        .prepareStatement("INSERT INTO steps SELECT id, ?, created * " + (OWNER_DEPTH_MAX + 1)
                                + ", ? FROM changes WHERE id = ?");
                PreparedStatement owner = diff.connection().prepareStatement("INSERT INTO owners VALUES (?, ?)")) {
            diff.forEachChange((id, key, kind) -> {
                KubernetesLayout.Located located = layout.locate(KeyText.of(key));
                int phase = kind == ChangeSummary.Kind.DELETED
                        ? DELETIONS
                        : located == null ? OBJECTS : phase(located.key());
                KeyValue wanted =
                        located != null && phase == OBJECTS ? diff.change(id).wanted() : null;
                ObjectMetadata metadata = ObjectMetadata.of(wanted == null ? Bytes.EMPTY : wanted.value());
                step.setInt(1, phase);
                step.setString(2, metadata.uid());
                step.setLong(3, id);
                step.executeUpdate();
                for (String uid : metadata.owners()) {
                    owner.setLong(1, id);
                    owner.setString(2, uid);
                    owner.executeUpdate();
                }
            });
        }
    }

    private static int phase(KubernetesKey key) {
        if (key.isNamespace()) {
            return NAMESPACES;
        }
        return switch (key.resource()) {
            case "serviceaccounts" -> "default".equals(key.name()) ? NAMESPACE_DEFAULTS : OBJECTS;
            case "configmaps" -> "kube-root-ca.crt".equals(key.name()) ? NAMESPACE_DEFAULTS : OBJECTS;
            case "events" -> EVENTS;
            default -> OBJECTS;
        };
    }
}
