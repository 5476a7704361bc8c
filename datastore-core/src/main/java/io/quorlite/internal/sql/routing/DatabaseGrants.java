package io.quorlite.internal.sql.routing;

import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The revocation of the access to one SQL database. Tokens and permissions refer to a database by its name, because a
 * restore changes its ID. They would therefore open a later database of that name. Does no I/O.
 */
final class DatabaseGrants {
    /** Leaves space in a transaction for the auth revision and the database's own records. */
    private static final int REVOCATIONS_MAX = SystemTxn.CHANGES_MAX - 8;

    private final String database;
    private final Set<SystemTxn.Condition> conditions = new LinkedHashSet<>();
    private final Set<Change> changes = new LinkedHashSet<>();

    DatabaseGrants(String database) {
        this.database = database;
    }

    /** Adds the deletion of the database's tokens, given the records of all SQL tokens. */
    DatabaseGrants revokeTokens(List<SystemRecord> tokens) {
        // A token is stored as compact JSON. The quotes in its description are escaped, so they cannot match.
        String field = "\"database\":\"" + database + "\"";
        for (SystemRecord token : tokens) {
            if (isComplete() && new String(token.value().unsafeArray(), StandardCharsets.UTF_8).contains(field)) {
                changes.add(new Change(token.name(), null));
            }
        }
        return this;
    }

    /** Adds the removal of every role's permission on the database's key. */
    DatabaseGrants revokePermissions(AuthState auth) {
        Bytes key = Bytes.utf8(DatabaseRecord.PERMISSION_PREFIX + database);
        for (String role : auth.roles()) {
            boolean granted = auth.permissionsOf(role).stream()
                    .anyMatch(one -> one.key().equals(key) && one.rangeEnd().isEmpty());
            if (granted && isComplete()) {
                SystemTxn txn = AuthChange.revokePermission(role, key, Bytes.EMPTY)
                        .on(auth)
                        .orElseThrow();
                conditions.addAll(txn.conditions());
                changes.addAll(txn.changes()); // each writes the same next auth revision, which the set keeps once
            }
        }
        return this;
    }

    /** Returns whether all revocations fit into one transaction. */
    boolean isComplete() {
        return changes.size() < REVOCATIONS_MAX;
    }

    /**
     * Returns the revocations under the conditions of {@code next}. If the revocations are {@linkplain #isComplete
     * complete}, the result also has the changes of {@code next}.
     */
    SystemTxn before(SystemTxn next) {
        List<SystemTxn.Condition> required = new ArrayList<>(next.conditions());
        required.addAll(conditions);
        List<Change> all = new ArrayList<>(changes);
        if (isComplete()) {
            all.addAll(next.changes());
        }
        return new SystemTxn(required, all);
    }
}
