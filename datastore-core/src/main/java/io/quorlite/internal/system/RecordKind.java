package io.quorlite.internal.system;

import io.quorlite.system.SystemRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of system records of all modules, with their scope and their fate in a recovery. Backups and recoveries
 * read only this table. A record of no kind belongs to an embedding application, and is not backed up.
 */
public enum RecordKind {
    AUTH(Scope.CLUSTER, Carry.DATA, "users and roles", "auth/"),
    SQL_DATABASE(Scope.CLUSTER, Carry.DATA, "SQL databases", "sql/", "sql-rounds/", "sql-last-id"),
    ACCESS_HISTORY(Scope.CLUSTER, Carry.REBUILT, "the origin of the users and tokens", "access-history"),
    QUOTA(Scope.CLUSTER, Carry.POLICY, "the quota of", PrefixQuota.RECORDS),
    SQL_TOKEN(Scope.CLUSTER, Carry.POLICY, "the SQL token", DatabaseRecord.TOKEN_PREFIX),
    LEADER_DOMAIN(Scope.CLUSTER, Carry.POLICY, "the leader's domain", "leader-domain"),
    BACKUP_SCHEDULE(Scope.CLUSTER, Carry.POLICY, "the backup schedule", "backup/schedule"),
    ROLE_TARGETS(Scope.CLUSTER, Carry.SETTINGS, "the numbers of voters and standbys", "roles/targets"),
    CLUSTER_SETTINGS(Scope.CLUSTER, Carry.SETTINGS, "the cluster's settings", "backup/settings"),
    NODE_SETTINGS(Scope.NODE, Carry.SETTINGS, "the nodes' settings", "backup/settings-of/"),
    CERTIFICATES(
            Scope.CLUSTER,
            Carry.WITH_CA,
            "the CA and the clients' certificates",
            "pki/ca/",
            "pki/cert/",
            "pki/revoked/",
            "pki/rotation"),
    MEMBER(
            Scope.NODE,
            Carry.LISTED,
            "the other members, with their roles and weights",
            "member/",
            "members/",
            "node/",
            "pki/node/"),
    JOIN(Scope.CLUSTER, Carry.LISTED, "join tokens", "token/", "joining/", "joining-turn"),
    HEALTH(Scope.NODE, Carry.REBUILT, "alarms", "alarm/", "disk-full/", "sql-space/", "backup/problem/"),
    VERSION(Scope.CLUSTER, Carry.REBUILT, "the cluster version", "version/"),
    PROGRESS(
            Scope.CLUSTER,
            Carry.REBUILT,
            "the progress of backups and restores",
            "backup/state",
            "backup/lineage",
            "backup/manual",
            "backup/continuous",
            "backup/time",
            "backup/drill",
            "backup/fork",
            "backup/base",
            "backup/salvaged",
            "restore/");

    /** The subject of a record. */
    public enum Scope {
        NODE,
        CLUSTER
    }

    /** The treatment of a record by a recovery. */
    public enum Carry {
        /**
         * The record is backed up, and a restore replaces it together with the keys, unless {@code AccessState} keeps
         * it.
         */
        DATA,
        /**
         * The record is backed up. A new cluster gets it, unless it is a revoked token. A running cluster prefers its
         * own.
         */
        POLICY,
        /** The record is backed up, and a recovery derives the new node's configuration from it. */
        SETTINGS,
        /** The record is carried only with the CA, which only an encrypted backup may include. */
        WITH_CA,
        /** The record is not carried, and the recovery says so. */
        LISTED,
        /** The new cluster determines the record again. */
        REBUILT
    }

    private final Scope scope;
    private final Carry carry;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
    private final List<String> names;

    /** @param names the records' names; a name that ends with a slash is a prefix */
    RecordKind(Scope scope, Carry carry, String description, String... names) {
        this.scope = scope;
        this.carry = carry;
        this.description = description;
        this.names = List.of(names);
    }

    /** Returns the kind of the record {@code name}, or null if no kind declares that name. */
    public static @Nullable RecordKind of(String name) {
        for (RecordKind kind : values()) {
            for (String known : kind.names) {
                if (known.endsWith("/") ? name.startsWith(known) : name.equals(known)) {
                    return kind;
                }
            }
        }
        return null;
    }

    /** Returns whether the record {@code name} has one of these treatments. */
    public static boolean isAny(String name, Carry... wanted) {
        RecordKind kind = of(name);
        return kind != null && List.of(wanted).contains(kind.carry);
    }

    /** Returns the records that have one of these treatments. */
    public static List<SystemRecord> select(List<SystemRecord> records, Carry... wanted) {
        return records.stream().filter(record -> isAny(record.name(), wanted)).toList();
    }

    public Scope scope() {
        return scope;
    }

    public Carry carry() {
        return carry;
    }

    /**
     * Returns whether a staging copy keeps the records of this kind that a restore gives it. The switch has no default,
     * so a new kind does not compile without that decision.
     */
    public boolean isInStagingCopy() {
        return switch (this) {
            case SQL_DATABASE, QUOTA, LEADER_DOMAIN, ROLE_TARGETS, HEALTH, VERSION, PROGRESS -> true;
            case AUTH, ACCESS_HISTORY, SQL_TOKEN, CERTIFICATES, MEMBER, JOIN -> false;
            case BACKUP_SCHEDULE, CLUSTER_SETTINGS, NODE_SETTINGS -> false;
        };
    }

    /** Returns the kind's name for an operator. For a quota or a token, the prefix or the ID must follow. */
    public String description() {
        return description;
    }
}
