package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.ListStep;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The list-append workload in SQL, with one row per list. An append is a read-modify-write of the row. */
final class SqlAppendLoad implements Load {
    private final Lists lists = new Lists();

    @Override
    public void setUp(Worker worker) throws InterruptedException {
        worker.sql().setUp(List.of("CREATE TABLE IF NOT EXISTS list (name TEXT PRIMARY KEY, elements TEXT NOT NULL)"));
    }

    @Override
    public void step(Worker worker) throws InterruptedException {
        List<ListStep> steps = lists.steps(worker.random());
        WorkloadRequest request = new WorkloadRequest.ListTxn(steps);
        if (steps.stream().anyMatch(ListStep::isAppend) || worker.random().nextBoolean()) {
            worker.sql().transact(request, connection -> execute(connection, steps));
        } else {
            worker.sql().read(request, connection -> readInOneStatement(connection, steps));
        }
    }

    /** Reads every list on the worker's node, which exposes any lost append. */
    @Override
    public void finalReads(Worker worker) throws InterruptedException {
        List<ListStep> steps = lists.everything();
        worker.sql()
                .readOnCurrentNode(
                        new WorkloadRequest.ListTxn(steps), connection -> readInOneStatement(connection, steps));
    }

    private static Response execute(Connection connection, List<ListStep> steps) throws SQLException {
        List<ListStep> played = new ArrayList<>();
        try (PreparedStatement select = connection.prepareStatement("SELECT elements FROM list WHERE name = ?");
                PreparedStatement upsert = connection.prepareStatement("INSERT INTO list VALUES (?, ?)"
                        + " ON CONFLICT (name) DO UPDATE SET elements = excluded.elements")) {
            for (ListStep step : steps) {
                select.setString(1, step.key());
                List<Long> elements = new ArrayList<>();
                try (ResultSet row = select.executeQuery()) {
                    if (row.next()) {
                        elements.addAll(Lists.elements(row.getString(1)));
                    }
                }
                Long element = step.element();
                if (element == null) {
                    played.add(ListStep.read(step.key(), elements));
                } else {
                    elements.add(element);
                    upsert.setString(1, step.key());
                    upsert.setString(2, Lists.text(elements));
                    upsert.executeUpdate();
                    played.add(step);
                }
            }
        }
        return new Response.ListTxnResult(played);
    }

    private static Response readInOneStatement(Connection connection, List<ListStep> steps) throws SQLException {
        String names = String.join("\",\"", steps.stream().map(ListStep::key).toList());
        Map<String, List<Long>> found = new TreeMap<>();
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT name, elements FROM list WHERE name IN (SELECT value FROM json_each(?))")) {
            select.setString(1, "[\"" + names + "\"]");
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    found.put(rows.getString(1), Lists.elements(rows.getString(2)));
                }
            }
        }
        return new Response.ListTxnResult(steps.stream()
                .map(step -> ListStep.read(step.key(), found.getOrDefault(step.key(), List.of())))
                .toList());
    }
}
