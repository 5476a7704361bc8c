package io.quorlite.node.internal.data.restore;

import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.support.http.Inlined;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The steps of every recovery: validate, compare with the old cluster's inventory, get approval, write, report. */
public final class RecoverySequence {
    private RecoverySequence() {}

    /** One way to recover a cluster. Each method is called after the previous one. */
    public interface Way {
        /** Checks that the recovery can succeed, and returns the old cluster's inventory. Changes nothing. */
        Inventory validate() throws IOException, InterruptedException;

        /** Returns whether the recovered cluster will have an item of that inventory. */
        boolean keeps(Inventory.Item item);

        void apply() throws IOException, InterruptedException;
    }

    /** The operator's decision about a validated recovery. */
    public interface Approval {
        /** Returns false for a dry run, and throws if the operator declines. */
        boolean isGiven() throws IOException;
    }

    /** @param notCarried the parts of the old cluster that the recovered one lacks, for the operator */
    public record Report(List<String> notCarried) implements Inlined {
        public String text() {
            return "Not carried over:\n  " + String.join("\n  ", notCarried);
        }

        /** Logs the report of a recovery that ran without a command. */
        public void log() {
            notCarried.forEach(
                    one -> Loggers.getLogger(RecoverySequence.class).warn("the recovery did not carry over: {}", one));
        }
    }

    public static Report run(Way way, Approval approval) throws IOException, InterruptedException {
        List<String> lost = new ArrayList<>(List.of("the history of the keys, so watchers must list again"));
        lost.addAll(describe(
                way.validate().items().stream().filter(item -> !way.keeps(item)).toList()));
        if (approval.isGiven()) {
            way.apply();
        }
        return new Report(lost);
    }

    /** Returns one line for each kind of record, for the cluster's settings, and for each node's settings. */
    public static List<String> describe(List<Inventory.Item> items) {
        Map<String, List<String>> policy = new LinkedHashMap<>();
        Map<String, List<String>> settings = new LinkedHashMap<>();
        for (Inventory.Item item : items) {
            if (item instanceof Inventory.Value value) {
                settings.computeIfAbsent(
                                value.node().isEmpty() ? "the cluster" : value.node(), node -> new ArrayList<>())
                        .add(item.describe());
            } else {
                String group =
                        item instanceof Inventory.Policy record ? record.kind().name() : item.describe();
                policy.computeIfAbsent(group, kind -> new ArrayList<>()).add(item.describe());
            }
        }
        return Stream.concat(
                        policy.values().stream().map(RestoreChanges::names),
                        settings.entrySet().stream()
                                .map(one -> "settings of " + one.getKey() + ": " + String.join(" ", one.getValue())))
                .map(line -> line.replaceAll("\\p{Cc}", "?"))
                .toList();
    }
}
