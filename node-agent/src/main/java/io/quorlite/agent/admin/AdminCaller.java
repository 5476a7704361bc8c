package io.quorlite.agent.admin;

/**
 * The authenticated identity of a request's sender.
 *
 * @param name the name in the certificate; empty for a Unix socket or an anonymous caller
 * @param problem why the presented certificate was rejected; empty if none was rejected
 * @param address the source address without a port; empty for a Unix socket
 * @param keptBy the ID of the member whose directory holds the certificate's key, or 0 if unknown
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
        /** Connected through the Unix socket. */
        LOCAL,
        /** Presented an admin certificate. */
        ADMIN,
        /** Presented a node certificate. */
        NODE,
        /** Presented no acceptable certificate. */
        ANONYMOUS
    }

    /** The permission that a route requires. */
    public enum Access {
        /** No permission. The route is public, or the request carries its own credential. */
        ANYONE,
        /** Permission to read. */
        READ,
        /** Permission to make changes. */
        OPERATE
    }

    static final AdminCaller LOCAL = new AdminCaller(Kind.LOCAL, "", "");

    boolean may(Access access) {
        return switch (access) {
            case ANYONE -> true;
            case READ -> kind != Kind.ANONYMOUS;
            case OPERATE -> kind == Kind.LOCAL || kind == Kind.ADMIN || kind == Kind.NODE;
        };
    }
}
