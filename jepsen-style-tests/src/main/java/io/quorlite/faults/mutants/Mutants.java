package io.quorlite.faults.mutants;

import java.util.List;
import java.util.stream.Stream;

/** The catalog of all mutants: deliberately injected server bugs that the checkers must detect. */
public final class Mutants {
    private Mutants() {}

    public static List<Mutant> all() {
        return Stream.of(
                        LogMutants.all(),
                        ApplyMutants.all(),
                        ReadMutants.all(),
                        WatchMutants.all(),
                        LeaseMutants.all(),
                        SqlMutants.all(),
                        AvailabilityMutants.all())
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Returns the mutant with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Mutant named(String name) {
        return all().stream()
                .filter(mutant -> mutant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown mutant: " + name));
    }
}
