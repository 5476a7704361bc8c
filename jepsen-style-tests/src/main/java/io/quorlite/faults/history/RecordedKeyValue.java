package io.quorlite.faults.history;

/**
 * One version of a key. Keys and values are ISO 8859-1 strings, so they can hold any bytes and sort in etcd's key
 * order. Immutable.
 *
 * @param lease the id of the attached lease, or 0 for none
 */
public record RecordedKeyValue(
        String key, String value, long createRevision, long modRevision, long version, long lease) {
    @Override
    public String toString() {
        return key + "=" + value + "@" + modRevision
                + (createRevision == modRevision ? "" : " created@" + createRevision + " v" + version)
                + (lease == 0 ? "" : " lease " + lease);
    }
}
