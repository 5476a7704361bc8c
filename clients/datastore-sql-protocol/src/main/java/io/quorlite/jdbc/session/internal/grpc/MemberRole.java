package io.quorlite.jdbc.session.internal.grpc;

import io.grpc.Metadata;
import io.quorlite.jdbc.session.internal.SessionStream;

/**
 * The Raft role that a member reports in the response headers of an SQL session's stream. The role may be out of date,
 * and serves only to choose a member: every member accepts every call.
 */
public enum MemberRole {
    LEADER,
    /** Any member that is not the leader, including a learner. */
    FOLLOWER;

    private static final Metadata.Key<String> IS_LEADER =
            Metadata.Key.of(SessionStream.IS_LEADER, Metadata.ASCII_STRING_MARSHALLER);

    /** Returns the response headers with which a member accepts a stream. */
    public static Metadata headers(boolean leader) {
        Metadata headers = new Metadata();
        headers.put(IS_LEADER, String.valueOf(leader));
        return headers;
    }
}
