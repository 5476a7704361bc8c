package io.quorlite.datastore.internal.auth;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;

/**
 * A role's access to a key range.
 *
 * @param rangeEnd the end of the range, encoded as in etcd's requests; see {@link KeyRange#of}
 */
public record Permission(Access access, Bytes key, Bytes rangeEnd) {
    /** Read and write access to all keys, in etcd's encoding. */
    static final Permission ALL = new Permission(Access.READWRITE, Bytes.EMPTY, Bytes.wrap(new byte[] {0}));

    /** The kind of access that a permission grants. */
    public enum Access {
        READ,
        WRITE,
        READWRITE
    }

    /** Returns whether both the key and the key range are non-empty. */
    public boolean isValid() {
        return !key.isEmpty() && !keys().isEmpty();
    }

    public KeyRange keys() {
        return KeyRange.of(key, rangeEnd);
    }

    boolean reads() {
        return access != Access.WRITE;
    }

    boolean writes() {
        return access != Access.READ;
    }
}
