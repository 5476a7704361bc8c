package io.quorlite.node.internal.admin.api;

import io.quorlite.node.internal.support.http.KeyText;

/**
 * One conditional write of a partial restore.
 *
 * @param change {@link #PUT} or {@link #DELETE}
 * @param key the key, encoded with {@link KeyText}
 * @param modRevision the revision that the key must still have; 0 if the key must not exist
 * @param value the new value in Base64; empty for a deletion
 * @param lease the ID of the lease to attach the key to; 0 for none
 * @param leaseTtlSeconds the TTL with which the lease is granted if it does not exist
 */
public record KeyWrite(String change, String key, long modRevision, String value, long lease, long leaseTtlSeconds) {
    public static final String PUT = "put";
    public static final String DELETE = "delete";

    /** Omits the value, which may be a secret. */
    @Override
    public String toString() {
        return change + " " + key;
    }
}
