package io.quorlite.agent.data.migration;

import com.google.protobuf.ByteString;
import io.quorlite.mvcc.Bytes;
import java.util.Comparator;

/**
 * A key-value pair read from a store.
 *
 * @param lease the ID of the attached lease; 0 for none
 * @param revision the key's mod revision
 */
record Entry(ByteString key, ByteString value, long lease, long revision) {
    /** The key order of etcd's range responses: unsigned lexicographic byte order. */
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    boolean isLeased() {
        return lease != 0;
    }

    /** Returns whether both entries have the same value and lease. Revisions are ignored. */
    boolean hasSameContent(Entry other) {
        return value.equals(other.value) && lease == other.lease;
    }

    /** Returns the key in printable form, even if it is binary. */
    String name() {
        return text(key);
    }

    static String text(ByteString key) {
        return Bytes.wrap(key.toByteArray()).toString();
    }

    long bytes() {
        return key.size() + value.size();
    }
}
