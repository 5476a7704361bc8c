package io.quorlite.server.internal.access;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Rights;
import java.util.EnumSet;
import java.util.Set;

/**
 * A group of operations, with the roles that may call them. While authentication is enabled, the caller's etcd user
 * must also satisfy the group's {@link UserRule}.
 */
public enum OperationGroup {
    /** The group of every operation that is missing from the {@link AccessTable}. */
    DENIED(EnumSet.noneOf(CallerRole.class), UserRule.NONE),
    HEALTH(EnumSet.allOf(CallerRole.class), UserRule.NONE),
    METRICS(clientsAnd(CallerRole.METRICS), UserRule.NONE),

    /** Logging in, and the gRPC methods that need no login. */
    LOGIN(clients(), UserRule.NONE),
    /** Keys, leases, locks and elections. */
    KEYS(clients(), UserRule.BY_REQUEST),
    /** Watches. A stream with an invalid token is accepted, and each of its watches is rejected instead. */
    WATCH(clients(), UserRule.BY_REQUEST),
    /** Granting a lease, and reading the members, the alarms and the status. */
    STATUS(clients(), UserRule.ANY_USER),
    /** Compacting and hashing the history. */
    HISTORY(clients(), UserRule.ROOT),
    SQL_SESSIONS(clients(), UserRule.ANY_DATABASE),
    SQL_OVER_HTTP(clientsAnd(CallerRole.SQL_TOKEN), UserRule.BY_REQUEST),
    /** Reading one user or role, which that user, or a user with that role, may do too. */
    READ_ACCOUNT(etcdAdmins(), UserRule.BY_REQUEST),
    LIST_ACCOUNTS(etcdAdmins(), UserRule.ROOT),
    /** The gRPC methods that change the cluster or copy all data. Every call is audited. */
    ADMINISTER(etcdAdmins(), UserRule.ROOT),

    /** Joining the cluster. The request carries a join token as its credential. */
    JOIN(EnumSet.allOf(CallerRole.class), UserRule.NONE),
    /** The admin API and the status page. */
    OPERATE(EnumSet.of(CallerRole.NODE, CallerRole.ADMIN, CallerRole.LOCAL), UserRule.NONE),
    /** Exporting the CA with its private key. */
    EXPORT_CA(EnumSet.of(CallerRole.ADMIN, CallerRole.LOCAL), UserRule.NONE),
    /** Every request between members. The peer port checks the role once, for the whole connection. */
    REPLICATION(EnumSet.of(CallerRole.NODE), UserRule.NONE);

    /** The requirement on the caller's etcd user while authentication is enabled. */
    public enum UserRule {
        NONE,
        ANY_USER,
        /** The user needs access to some database. Each call then checks the access to its own database. */
        ANY_DATABASE,
        /** The permissions depend on the request, usually on its keys. The store checks them. */
        BY_REQUEST,
        ROOT
    }

    @SuppressWarnings("ImmutableEnumChecker") // never modified
    private final Set<CallerRole> roles;

    private final UserRule userRule;

    OperationGroup(Set<CallerRole> roles, UserRule userRule) {
        this.roles = roles;
        this.userRule = userRule;
    }

    private static Set<CallerRole> etcdAdmins() {
        return EnumSet.of(CallerRole.UNRESTRICTED, CallerRole.NODE, CallerRole.ADMIN, CallerRole.LOCAL);
    }

    private static Set<CallerRole> clients() {
        return clientsAnd(CallerRole.CLIENT);
    }

    private static Set<CallerRole> clientsAnd(CallerRole other) {
        Set<CallerRole> all = etcdAdmins();
        all.add(CallerRole.CLIENT);
        all.add(other);
        return all;
    }

    /** Returns whether a role alone allows these operations. */
    public boolean admits(CallerRole role) {
        return roles.contains(role);
    }

    /**
     * Returns whether a role allows these operations, provided that the caller also passes {@link #requireUser}. While
     * authentication is enabled, etcd's rules decide for a client certificate, so its user may have the role root.
     */
    public boolean admits(CallerRole role, boolean authenticationEnabled) {
        return admits(authenticationEnabled && role == CallerRole.CLIENT ? CallerRole.UNRESTRICTED : role);
    }

    public UserRule userRule() {
        return userRule;
    }

    /**
     * Checks the caller's etcd user. Permissions that depend on the request are not checked here.
     *
     * @throws AuthException if the user may not call these operations
     */
    public void requireUser(Rights rights) {
        switch (userRule) {
            case ANY_USER -> rights.requireUser();
            case ANY_DATABASE -> rights.requireAnyDatabase();
            case ROOT -> rights.requireRoot();
            case NONE, BY_REQUEST -> {}
        }
    }
}
