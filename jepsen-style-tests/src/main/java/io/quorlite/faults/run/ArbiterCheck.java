package io.quorlite.faults.run;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.cluster.FaultCluster;
import java.time.Duration;
import java.util.List;

/** The checks of a run whose last node is an arbiter. */
record ArbiterCheck(FaultCluster cluster) {
    private int arbiter() {
        return cluster.size() - 1;
    }

    /** Waits until the cluster knows its arbiter, so that the run cannot pass with an ordinary voter instead. */
    void awaitRole(Duration limit) throws InterruptedException {
        Waiting.until(FaultCluster.name(arbiter()) + " to be an arbiter", limit, () -> {
            JsonObject status =
                    AvailabilityProbes.query(cluster.node(0).dataDirectory().resolve("run/admin.sock"));
            return status != null
                    && status.getAsJsonArray("members").asList().stream()
                            .map(JsonElement::getAsJsonObject)
                            .anyMatch(member -> new JsonPrimitive("arbiter").equals(member.get("leaderPreference")));
        });
    }

    /**
     * Checks that an ordinary node leads after the faults are healed.
     *
     * @param running the nodes that have not exited because of injected corruption
     */
    Verdict verdict(List<Integer> running, Duration limit) throws InterruptedException {
        Findings findings = new Findings("arbiter");
        try {
            Waiting.until("an ordinary node to lead", limit, () -> {
                int leader = cluster.leader();
                return running.contains(leader) && leader != arbiter();
            });
        } catch (AssertionError e) {
            findings.add("no ordinary node leads " + limit.toSeconds() + " s after the recovery");
        }
        return findings.verdict("an ordinary node must lead after the faults are healed");
    }
}
