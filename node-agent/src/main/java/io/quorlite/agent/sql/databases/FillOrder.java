package io.quorlite.agent.sql.databases;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The order in which {@code sql import} inserts rows into tables so that foreign keys are satisfied. External-content
 * full-text tables are left out, because they store no rows. Does no I/O.
 *
 * @param oneByOne tables in dependency order, each after the tables that it references
 * @param together tables in a foreign key cycle (including self-references), and the tables between two cycles
 * @param belowCycles the remaining tables, which depend on a cycle, in dependency order
 */
record FillOrder(List<SourceTable> oneByOne, List<SourceTable> together, List<SourceTable> belowCycles) {
    static FillOrder of(List<SourceTable> tables) {
        List<SourceTable> left =
                new ArrayList<>(tables.stream().filter(table -> !table.index()).toList());
        List<SourceTable> order = new ArrayList<>();
        Set<String> waiting = new HashSet<>();
        left.forEach(table -> waiting.add(nameOf(table)));
        boolean found = true;
        while (found) {
            List<SourceTable> next = left.stream()
                    .filter(table -> table.references().stream().noneMatch(waiting::contains))
                    .toList();
            found = !next.isEmpty();
            order.addAll(next);
            left.removeAll(next);
            next.forEach(table -> waiting.remove(nameOf(table)));
        }
        List<SourceTable> below = new ArrayList<>();
        for (List<SourceTable> last = unreferenced(left); !last.isEmpty(); last = unreferenced(left)) {
            below.addAll(0, last);
            left.removeAll(last);
        }
        return new FillOrder(order, left, below);
    }

    private static List<SourceTable> unreferenced(List<SourceTable> tables) {
        Set<String> referenced = new HashSet<>();
        tables.forEach(table -> referenced.addAll(table.references()));
        return tables.stream()
                .filter(table -> !referenced.contains(nameOf(table)))
                .toList();
    }

    private static String nameOf(SourceTable table) {
        return table.name().toLowerCase(Locale.ROOT);
    }
}
