package io.quorlite.etcd.internal.auth;

import static java.util.Map.entry;

import io.quorlite.auth.AuthException;
import io.quorlite.auth.Rights;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The authorization rule of each gRPC method, which applies while authentication is enabled. Every method must be in
 * the table; otherwise the server does not start.
 */
public enum CallRules {
    /** The rule for gRPC methods that any client may call, authenticated or not. */
    ANYBODY,
    /** The rule for gRPC methods that any authenticated user may call. */
    USERS,
    /** The rule for gRPC methods that only users with the root role may call. */
    ROOT,
    /**
     * The rule for SQL sessions: the user needs access to some database. Each call then checks the access to its own
     * database.
     */
    SQL,
    /**
     * The rule for gRPC methods whose required permissions depend on the request, usually on its keys. The store checks
     * those permissions when it handles the request.
     */
    BY_REQUEST,
    /**
     * The rule for etcd's Watch RPC: the store checks the permissions for each watch's keys. A stream with an invalid
     * token is accepted, and each of its watches is rejected instead.
     */
    WATCH;

    private static final Map<String, CallRules> TABLE = Map.ofEntries(
            entry("etcdserverpb.KV/Range", BY_REQUEST),
            entry("etcdserverpb.KV/RangeStream", BY_REQUEST),
            entry("etcdserverpb.KV/Put", BY_REQUEST),
            entry("etcdserverpb.KV/DeleteRange", BY_REQUEST),
            entry("etcdserverpb.KV/Txn", BY_REQUEST),
            entry("etcdserverpb.KV/Compact", ROOT),
            entry("etcdserverpb.Watch/Watch", WATCH),
            entry("etcdserverpb.Lease/LeaseGrant", USERS),
            entry(
                    "etcdserverpb.Lease/LeaseRevoke",
                    BY_REQUEST), // this and the next three RPCs need permission for the lease's keys
            entry("etcdserverpb.Lease/LeaseKeepAlive", BY_REQUEST),
            entry("etcdserverpb.Lease/LeaseTimeToLive", BY_REQUEST),
            entry("etcdserverpb.Lease/LeaseLeases", BY_REQUEST),
            entry("etcdserverpb.Cluster/MemberAdd", ROOT),
            entry("etcdserverpb.Cluster/MemberRemove", ROOT),
            entry("etcdserverpb.Cluster/MemberUpdate", ROOT),
            entry("etcdserverpb.Cluster/MemberPromote", ROOT),
            entry("etcdserverpb.Cluster/MemberList", USERS),
            entry("etcdserverpb.Maintenance/Alarm", BY_REQUEST), // any user may list; only root may raise and clear
            entry("etcdserverpb.Maintenance/Status", USERS),
            entry("etcdserverpb.Maintenance/Defragment", ROOT),
            entry("etcdserverpb.Maintenance/Hash", ROOT),
            entry("etcdserverpb.Maintenance/HashKV", ROOT),
            entry("etcdserverpb.Maintenance/Snapshot", ROOT),
            entry("etcdserverpb.Maintenance/MoveLeader", ROOT),
            entry("etcdserverpb.Maintenance/Downgrade", ROOT),
            entry("etcdserverpb.Auth/Authenticate", ANYBODY),
            entry("etcdserverpb.Auth/AuthEnable", ROOT),
            entry("etcdserverpb.Auth/AuthDisable", ROOT),
            entry("etcdserverpb.Auth/AuthStatus", ANYBODY),
            entry("etcdserverpb.Auth/UserAdd", ROOT),
            entry("etcdserverpb.Auth/UserGet", BY_REQUEST), // root, or the user itself
            entry("etcdserverpb.Auth/UserList", ROOT),
            entry("etcdserverpb.Auth/UserDelete", ROOT),
            entry("etcdserverpb.Auth/UserChangePassword", ROOT),
            entry("etcdserverpb.Auth/UserGrantRole", ROOT),
            entry("etcdserverpb.Auth/UserRevokeRole", ROOT),
            entry("etcdserverpb.Auth/RoleAdd", ROOT),
            entry("etcdserverpb.Auth/RoleGet", BY_REQUEST), // root, or users that have the role
            entry("etcdserverpb.Auth/RoleList", ROOT),
            entry("etcdserverpb.Auth/RoleDelete", ROOT),
            entry("etcdserverpb.Auth/RoleGrantPermission", ROOT),
            entry("etcdserverpb.Auth/RoleRevokePermission", ROOT),
            entry("v3lockpb.Lock/Lock", BY_REQUEST),
            entry("v3lockpb.Lock/Unlock", BY_REQUEST),
            entry("v3electionpb.Election/Campaign", BY_REQUEST),
            entry("v3electionpb.Election/Proclaim", BY_REQUEST),
            entry("v3electionpb.Election/Leader", BY_REQUEST),
            entry("v3electionpb.Election/Observe", BY_REQUEST),
            entry("v3electionpb.Election/Resign", BY_REQUEST),
            entry("quorlite.sql.v1.Sessions/Converse", SQL),
            entry("grpc.health.v1.Health/Check", ANYBODY),
            entry("grpc.health.v1.Health/List", ANYBODY),
            entry("grpc.health.v1.Health/Watch", ANYBODY),
            entry("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", ANYBODY),
            entry("grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", ANYBODY));

    static final String LOGIN = "etcdserverpb.Auth/Authenticate";
    static final String ALARM = "etcdserverpb.Maintenance/Alarm";

    /** The methods for root, except those that only read and the compaction, which a kube-apiserver repeats. */
    private static final Set<String> AUDITED = TABLE.keySet().stream()
            .filter(method -> method.equals(ALARM)
                    || (TABLE.get(method) == ROOT && !method.matches(".*/(Compact|Hash|HashKV|UserList|RoleList)")))
            .collect(Collectors.toUnmodifiableSet());

    /** Returns whether a method makes an administrative change or copies the data. */
    static boolean isAudited(String method) {
        return AUDITED.contains(method);
    }

    /** Returns the full method names of a service, given the service's fully qualified name. */
    public static Stream<String> methodsOf(String service) {
        return TABLE.keySet().stream().filter(method -> method.startsWith(service + "/"));
    }

    /**
     * Checks that the caller satisfies this rule's requirement to be an authenticated user or to have the root role.
     * Permissions that depend on the request are not checked here.
     *
     * @throws AuthException if the caller may not call the method
     */
    void require(Rights rights) {
        switch (this) {
            case USERS -> rights.requireUser();
            case ROOT -> rights.requireRoot();
            case SQL -> rights.requireAnyDatabase();
            case ANYBODY, BY_REQUEST, WATCH -> {}
        }
    }

    /** Returns the authorization rule for a gRPC method, given as {@code package.Service/Method}. */
    static CallRules of(String method) {
        CallRules rule = TABLE.get(method);
        if (rule == null) {
            throw new IllegalStateException("no authorization rule is defined for the gRPC method " + method);
        }
        return rule;
    }
}
