package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.servers.ServerGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A measurement that starts, fills or kills its own servers. One run on fresh directories yields one sample for each of
 * the scenario's rows in the results table.
 *
 * @param name the name by which {@code --rows} selects it, in addition to the names of its rows
 * @param rows the rows' names and units, in the order of the samples
 * @param tracer a wrapper command for the servers, such as strace; empty for none
 */
public record Scenario(String name, Map<String, Unit> rows, List<String> tracer, Run run) {
    /** The scenario's body. It receives a cluster that is not started, which the caller closes afterwards. */
    public interface Run {
        List<Repetition> on(ServerGroup group) throws Exception;
    }

    boolean matches(List<String> words) {
        return words.stream()
                .anyMatch(word -> name.contains(word) || rows.keySet().stream().anyMatch(row -> row.contains(word)));
    }

    List<Row> emptyRows(String suffix) {
        List<Row> empty = new ArrayList<>();
        rows.forEach((row, unit) -> empty.add(new Row(row + suffix, unit)));
        return empty;
    }

    static Map<String, Unit> inOrder(Unit unit, List<String> names) {
        Map<String, Unit> rows = new LinkedHashMap<>();
        names.forEach(name -> rows.put(name, unit));
        return rows;
    }
}
