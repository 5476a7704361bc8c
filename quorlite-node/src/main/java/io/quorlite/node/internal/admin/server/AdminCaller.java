package io.quorlite.node.internal.admin.server;

/**
 * The authenticated identity of the sender of an admin API request.
 *
 * @param name the name in the client certificate; empty for a Unix socket or an anonymous caller
 * @param address the source address without a port; empty for a Unix socket
 * @param problem why the presented certificate was rejected; empty if none was rejected
 * @param keptBy the ID of the member whose data directory stores the certificate's private key, or 0 if unknown
 */
public record AdminCaller(Kind kind, String name, String address, String problem, long keptBy) {
    public AdminCaller(Kind kind, String name, String address, String problem) {
        this(kind, name, address, problem, 0);
    }

    public AdminCaller(Kind kind, String name, String address) {
        this(kind, name, address, "");
    }

    /** How the caller authenticated. */
    public enum Kind {
        /** A caller on this host that connected through the admin API's Unix socket. */
        LOCAL,
        /** A remote caller that authenticated with an admin client certificate. */
        ADMIN,
        /** Another node of the cluster, which authenticated with its node certificate. */
        NODE,
        /** A remote caller that authenticated with a metrics-only certificate. */
        METRICS,
        /** A remote caller that presented no client certificate, or one that was rejected. */
        ANONYMOUS
    }

    /** The permission that a route requires. */
    public enum Access {
        /**
         * The route requires no client certificate: it is public, or the request carries its own credential, such as a
         * join token.
         */
        ANYONE,
        /** The route returns metrics, and is open to every authenticated caller. */
        METRICS,
        /** The route only reads, and is open to local callers, admins and nodes. */
        READ,
        /** The route changes the cluster or returns sensitive data, and is open to local callers, admins and nodes. */
        OPERATE
    }

    public static final AdminCaller LOCAL = new AdminCaller(Kind.LOCAL, "", "");

    boolean isAllowed(Access access) {
        return switch (access) {
            case ANYONE -> true;
            case METRICS -> kind != Kind.ANONYMOUS;
            case READ, OPERATE -> kind == Kind.LOCAL || kind == Kind.ADMIN || kind == Kind.NODE;
        };
    }
}
