package io.quorlite.faults.mutants;

import java.util.List;

/** Mutants (deliberately injected bugs) that break SQL transaction isolation. */
final class SqlMutants {
    private SqlMutants() {}

    static List<Mutant> all() {
        return List.of(Mutant.of(
                "sql-conflict-unseen",
                "an SQL transaction commits although another one changed the data that it read",
                "sql-bank",
                // with a constant result hash, changed results appear unchanged
                Rewrite.advice("io.quorlite.internal.sql.common.ResultHash", "value", Skip.ReturningNothing.class)));
    }
}
