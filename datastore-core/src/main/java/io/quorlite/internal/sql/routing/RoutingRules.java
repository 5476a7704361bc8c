package io.quorlite.internal.sql.routing;

import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.internal.ImportStatements;
import io.quorlite.jdbc.session.internal.RequestEffects;
import io.quorlite.jdbc.session.internal.SqlText;
import java.util.List;
import java.util.Set;

/** The properties of an SQL request that decide on which member it can run. Stateless. */
final class RoutingRules {
    private static final Set<String> CONTROL = Set.of("BEGIN", "COMMIT", "END", "ROLLBACK");

    private RoutingRules() {}

    /** Returns whether a request outside a transaction can run on a follower. */
    static boolean isReading(Request request) {
        return request.transaction().readOnly() || !RequestEffects.mayChange(request);
    }

    /**
     * Returns whether a request needs nothing from its session's earlier requests, such as an upload or the last rowid.
     */
    static boolean isSelfContained(Request request) {
        boolean inserted = false;
        boolean changed = false;
        for (SqlText text : SqlText.split(request.sql())) {
            if ((text.asksForRowid() && !inserted) || (text.asksForChanges() && !changed)) {
                return false;
            }
            inserted |= text.inserts();
            changed |= text.changesRows();
        }
        return !ImportStatements.includes(request.sql());
    }

    /** Returns whether a request may run several transactions, so that a failure can leave a part of it committed. */
    static boolean spansTransactions(Request request) {
        List<SqlText> texts = SqlText.split(request.sql());
        return texts.size() > 1 && texts.stream().anyMatch(text -> CONTROL.contains(text.verb()));
    }
}
