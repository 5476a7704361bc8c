package io.quorlite.jdbc.session.internal;

/** The constants of the call that carries a remote SQL session. The driver and the server share them. */
public final class SessionStream {
    public static final String SERVICE = "quorlite.sql.v1.Sessions";
    public static final String METHOD = SERVICE + "/Converse";

    /** The maximum message size: the 8 MiB limit of a transaction, plus headroom for encoding. */
    public static final int MESSAGE_BYTES_MAX = 9 << 20;

    /** The bit of a request number that signals that another chunk of the same message follows. */
    public static final int MORE = 1 << 31;

    /** The response header in which a member reports whether it is the leader, as {@code true} or {@code false}. */
    public static final String IS_LEADER = "quorlite-is-leader";

    /** The description of the status with which a member ends its streams in a planned stop. */
    public static final String STOPPING = "this member is stopping";

    /** The description of the status with which a member ends a stream whose request it cannot buffer. */
    public static final String MEMORY_LIMIT =
            "the memory limit for requests from SQL clients is reached; reconnect later";

    private SessionStream() {}
}
