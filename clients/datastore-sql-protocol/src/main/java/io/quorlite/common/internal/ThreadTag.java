package io.quorlite.common.internal;

import java.util.UUID;

/**
 * A comment at the start of an SQL string that identifies the client's thread. Two transactions with the same tag must
 * not wait for each other. Members of earlier releases forward and ignore the comment. Stateless.
 */
public final class ThreadTag {
    private static final String PREFIX = "/*quorlite thread ";
    private static final int LENGTH = PREFIX.length() + 38;

    private ThreadTag() {}

    /** Returns a tag that no other client can guess. */
    public static String random() {
        return PREFIX + UUID.randomUUID() + "*/";
    }

    /** Returns the tag of an SQL string, or an empty string. */
    public static String of(String sql) {
        return sql.startsWith(PREFIX) && sql.length() >= LENGTH ? sql.substring(0, LENGTH) : "";
    }
}
