package io.quorlite.node.internal.data.restore;

import io.quorlite.datastore.internal.StoreContents;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.auth.AuthBackup;
import io.quorlite.internal.auth.AuthRecords;
import io.quorlite.internal.support.Excerpt;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** Returns sentences that name the users and tokens of {@code backup} that stay out because of {@code newer}. */
    public static List<String> ofAccess(AccessState newer, AccessState backup, boolean revertUsers) {
        List<String> changes = new ArrayList<>();
        if (!revertUsers && newer.keepsUsers(backup) && !values(newer).equals(values(backup))) {
            changes.add((newer.auth().isEnabled() && !backup.auth().isEnabled()
                            ? "Authentication stays on with the cluster's latest users and roles, although it is off in the backup."
                            : "Users, roles and the authentication setting stay as the cluster last had them.")
                    + " To take them from the backup, add --revert-users.");
            add(
                    changes,
                    "Users in the backup that stay out",
                    missing(backup.auth().users(), newer.auth().users()));
        }
        if (newer.knows(backup)) {
            add(changes, "SQL tokens that stay revoked", missing(backup.tokens(), newer.tokens()));
        }
        return changes;
    }

    /** Returns sentences that list the access that a restore makes valid without knowing of later revocations. */
    static List<String> unchecked(List<String> users, List<String> tokens, List<String> certificates) {
        List<String> changes = new ArrayList<>();
        // the operator must check every name, so these lists are complete
        addAll(changes, "Users that become valid", users);
        addAll(changes, "SQL tokens that become valid", tokens);
        addAll(changes, "Certificates that become valid", certificates);
        if (!changes.isEmpty()) {
            changes.add(
                    0,
                    "Nothing here knows of revocations after the backup. Check the following, and revoke again if necessary.");
        }
        return changes;
    }

    private static void addAll(List<String> changes, String effect, List<String> names) {
        if (!names.isEmpty()) {
            changes.add(effect + ": " + Excerpt.printable(String.join(", ", names)) + ".");
        }
    }

    /** Returns the users, roles and setting, without the revisions that every restore changes in the setting. */
    private static Set<String> values(AccessState state) {
        return Stream.concat(
                        Stream.of(String.valueOf(state.auth().isEnabled())),
                        AuthBackup.of(state.records()).stream()
                                .filter(record -> !record.name().equals(AuthRecords.STATE))
                                .map(record -> record.name() + " "
                                        + new String(record.value().unsafeArray(), StandardCharsets.UTF_8)))
                .collect(Collectors.toSet());
    }

    private static List<String> missing(List<String> names, List<String> in) {
        Set<String> present = Set.copyOf(in);
        return names.stream().filter(name -> !present.contains(name)).toList();
    }

    /** Returns {@code contents} without users and roles, to describe a restore that does not change those. */
    public static StoreContents databasesOf(StoreContents contents) {
        return new StoreContents(false, false, List.of(), List.of(), contents.databases());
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
        return String.join(", ", names.subList(0, shown)).replaceAll("\\p{Cc}", "?")
                + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
    }
}
