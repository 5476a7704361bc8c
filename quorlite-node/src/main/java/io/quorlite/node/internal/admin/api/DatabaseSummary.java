package io.quorlite.node.internal.admin.api;

import io.quorlite.datastore.DatabaseStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster-wide status of an SQL database.
 *
 * @param sizeBytes the largest size on any member, including the WAL
 * @param lagEntries the largest lag of any member, in log entries
 * @param state {@code healthy}, or {@code degraded} if a member needs a snapshot or disk space, or no member has an
 *     intact replica
 * @param message which members need a snapshot or disk space; empty if the database is healthy
 */
public record DatabaseSummary(String name, long sizeBytes, long lagEntries, String state, String message) {
    private static final String HEALTHY = "healthy";

    public boolean isHealthy() {
        return state.equals(HEALTHY);
    }

    /**
     * Merges the members' statuses into one summary per SQL database, sorted by name. Returns null if no member has a
     * database.
     *
     * @param members the statuses of the members that responded
     * @param memberCount the total number of members
     */
    public static @Nullable List<DatabaseSummary> of(Collection<NodeStatus> members, int memberCount) {
        TreeMap<String, List<DatabaseStatus>> found = new TreeMap<>();
        TreeMap<String, List<String>> needingSnapshot = new TreeMap<>();
        TreeMap<String, List<String>> needingSpace = new TreeMap<>();
        for (NodeStatus member : members) {
            for (DatabaseStatus database : member.databasesOrNone()) {
                found.computeIfAbsent(database.name(), any -> new ArrayList<>()).add(database);
                if (database.needsCopy()) {
                    needingSnapshot
                            .computeIfAbsent(database.name(), any -> new ArrayList<>())
                            .add(member.name());
                } else if (database.lacksRoom()) {
                    needingSpace
                            .computeIfAbsent(database.name(), any -> new ArrayList<>())
                            .add(member.name());
                }
            }
        }
        List<DatabaseSummary> summaries = new ArrayList<>();
        found.forEach((name, each) -> {
            List<String> messages = new ArrayList<>();
            if (needingSnapshot.containsKey(name)) {
                messages.add(snapshotMessage(needingSnapshot.get(name), memberCount));
            }
            if (needingSpace.containsKey(name)) {
                messages.add(pauseMessage(needingSpace.get(name)));
            }
            summaries.add(new DatabaseSummary(
                    name,
                    each.stream().mapToLong(DatabaseStatus::bytes).max().orElse(0),
                    each.stream().mapToLong(DatabaseStatus::lagEntries).max().orElse(0),
                    messages.isEmpty() ? HEALTHY : "degraded",
                    String.join("; ", messages)));
        });
        return summaries.isEmpty() ? null : summaries;
    }

    /**
     * Describes which members need a snapshot of a database.
     *
     * @param memberNames the names of those members
     * @param memberCount the total number of members
     */
    private static String snapshotMessage(List<String> memberNames, int memberCount) {
        return memberNames.size() == memberCount
                ? "no node has an intact replica: "
                        + (memberCount == 1 ? "salvage the node first. If that cannot repair the database, " : "")
                        + "export the remaining data, drop the database, and restore it alone with restore --database"
                : String.join(", ", memberNames.stream().sorted().toList())
                        + (memberNames.size() == 1 ? " needs" : " need") + " a snapshot from another node";
    }

    private static String pauseMessage(List<String> memberNames) {
        return String.join(", ", memberNames.stream().sorted().toList())
                + (memberNames.size() == 1 ? " is waiting for free disk space" : " are waiting for free disk space")
                + ", for a hung statement, or for a retry after an error; see the log";
    }
}
