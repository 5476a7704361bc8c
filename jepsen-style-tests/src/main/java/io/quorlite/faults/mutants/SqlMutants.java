package io.quorlite.faults.mutants;

import java.util.List;

/** Mutants (deliberately injected bugs) that break SQL transaction isolation. */
final class SqlMutants {
    private SqlMutants() {}

    static List<Mutant> all() {
        return List.of(Mutant.of(
                "sql-conflict-unseen",
                "an SQL transaction is kept although others changed what it had read",
                "sql-bank",
                // with a constant result hash, changed results appear unchanged
                Rewrite.advice("io.quorlite.sql.ResultHash", "value", Skip.ReturningNothing.class)));
    }
}
