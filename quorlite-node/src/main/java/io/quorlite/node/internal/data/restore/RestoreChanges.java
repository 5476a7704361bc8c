package io.quorlite.node.internal.data.restore;

import io.quorlite.backup.StoreContents;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Describes the effects of a restore beyond keys and leases: on authentication, users, roles and SQL databases. Does no
 * I/O.
 */
public final class RestoreChanges {
    private static final int NAMES_SHOWN_MAX = 20;

    private RestoreChanges() {}

    /**
     * Returns sentences that tell the operator how restoring a backup into a running cluster changes authentication,
     * users, roles and SQL databases. If the backup has no authentication data or no SQL databases, the cluster keeps
     * its own.
     */
    public static List<String> ofRunning(StoreContents current, StoreContents backup) {
        List<String> changes = new ArrayList<>();
        if (backup.authRecorded()) {
            addAuth(current, backup, changes);
        } else if (current.authEnabled()) {
            changes.add("Authentication stays on with the current users, because the backup has none.");
        }
        if (backup.databases().isEmpty()) {
            add(changes, "SQL databases that stay as they are, because the backup has none", current.databases());
        } else {
            addDatabases(current, backup, changes);
        }
        return changes;
    }

    /**
     * Returns sentences that tell the operator how restoring a backup on a stopped node changes authentication, users,
     * roles and SQL databases. Such a restore replaces all of the node's data.
     */
    public static List<String> ofStopped(StoreContents current, StoreContents backup) {
        List<String> changes = new ArrayList<>();
        addAuth(current, backup, changes);
        addDatabases(current, backup, changes);
        return changes;
    }

    private static void addAuth(StoreContents current, StoreContents backup, List<String> changes) {
        if (backup.authEnabled() && !current.authEnabled()) {
            changes.add("Authentication is turned ON. A client over TCP then needs to log in as a user from the backup,"
                    + " even with client.crt; the node's Unix socket keeps full access.");
        } else if (current.authEnabled() && !backup.authEnabled()) {
            changes.add("Authentication is turned OFF. Every client that can connect then has full access.");
        }
        addNames("Users", "reset to the backup's passwords and roles", current.users(), backup.users(), changes);
        addNames("Roles", "reset to the backup's permissions", current.roles(), backup.roles(), changes);
    }

    private static void addDatabases(StoreContents current, StoreContents backup, List<String> changes) {
        addNames("SQL databases", "replaced", current.databases(), backup.databases(), changes);
    }

    private static void addNames(
            String kind, String replaced, List<String> current, List<String> backup, List<String> changes) {
        Set<String> before = Set.copyOf(current);
        Set<String> after = Set.copyOf(backup);
        add(
                changes,
                kind + " that are DROPPED",
                current.stream().filter(name -> !after.contains(name)).toList());
        add(
                changes,
                kind + " that are " + replaced,
                current.stream().filter(after::contains).toList());
        add(
                changes,
                kind + " that are added",
                backup.stream().filter(name -> !before.contains(name)).toList());
    }

    private static void add(List<String> changes, String effect, List<String> names) {
        if (!names.isEmpty()) {
            changes.add(effect + ": " + names(names) + ".");
        }
    }

    /**
     * Formats names as a comma-separated list of at most 20, followed by "and N more". Control characters are replaced
     * by {@code ?}, because names such as user names are untrusted input.
     */
    public static String names(List<String> names) {
        int shown = Math.min(names.size(), NAMES_SHOWN_MAX);
        return String.join(", ", names.subList(0, shown)).replaceAll("\\p{Cntrl}", "?")
                + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
    }
}
