package io.quorlite.node.internal.data.restore;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.salvage.Losses;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.node.internal.support.http.KeyText;
import java.util.ArrayList;
import java.util.List;

/** The losses of a salvage, for the operator and as JSON. See {@link Losses} for the components. */
public record LossReport(
        long revision,
        List<LostKey> keys,
        List<String> outdated,
        long unidentified,
        List<String> revisions,
        boolean laterWrites,
        List<Losses.Database> databases) {
    /** The number of keys in one suggested command, which keeps its length within the system's limit. */
    private static final int KEYS_PER_COMMAND = 200;

    public record LostKey(String key, long revision) {}

    public static LossReport of(Losses losses) {
        return new LossReport(
                losses.revision(),
                losses.keys().entrySet().stream()
                        .map(key -> new LostKey(KeyText.of(key.getKey()), key.getValue()))
                        .toList(),
                losses.outdated().stream().map(LossReport::text).toList(),
                losses.unidentified(),
                losses.gaps().entrySet().stream()
                        .map(gap -> gap.getKey() + (gap.getKey().equals(gap.getValue()) ? "" : "-" + gap.getValue()))
                        .toList(),
                losses.laterWrites(),
                losses.databases());
    }

    private static String text(KeyRange range) {
        Bytes to = range.to();
        return KeyText.of(range.from())
                + (range.single() ? "" : to == null ? " and all later keys" : " up to " + KeyText.of(to));
    }

    /** Returns one line for each loss. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        keys.forEach(key -> lines.add("key " + key.key + ", written at revision " + key.revision));
        outdated.forEach(key -> lines.add("possibly the newest writes to " + key));
        for (Losses.Database database : databases) {
            lines.add((database.keptGroups() == 0 ? "" : "the last " + database.lostGroups() + " commit groups of ")
                    + "the SQL database " + database.name()
                    + (database.tables().isEmpty()
                            ? ""
                            : " (tables: " + KeyText.of(Bytes.utf8(String.join(", ", database.tables()))) + ")"));
        }
        if (unidentified != 0) {
            lines.add((unidentified < 0 ? "an unknown number of" : String.valueOf(unidentified))
                    + " records whose names are lost too"
                    + (revisions.isEmpty() ? "" : ", including revisions " + String.join(", ", revisions))
                    + ". Keys, leases, users or roles may be missing, and keys may be back at an older version");
        }
        if (laterWrites) {
            lines.add("any writes after revision " + revision + ", which the Raft log cannot supply");
        }
        return lines;
    }

    /** Returns the options of the {@code restore} commands that fetch the lost keys and databases from a backup. */
    public static List<String> restoreOptions(Losses losses) {
        List<String> selected = losses.keys().keySet().stream()
                .map(key -> " " + Step.quoted("--only-key=" + KeyText.of(key)))
                .toList();
        List<String> commands = new ArrayList<>();
        for (int from = 0; from < selected.size(); from += KEYS_PER_COMMAND) {
            commands.add(String.join("", selected.subList(from, Math.min(selected.size(), from + KEYS_PER_COMMAND))));
        }
        // The backup may be older than a database that has kept some commits, so it does not replace that database.
        losses.databases()
                .forEach(database -> commands.add(" --database " + database.name()
                        + (database.keptGroups() == 0 ? "" : " --as " + database.name() + "-backup")));
        return commands;
    }
}
