package io.quorlite.agent.data.migration;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;

/**
 * The source of an import or export that reads keys from a running etcd, or from an etcd-compatible store such as
 * Quorlite, kine or k8s-dqlite.
 */
public final class EtcdSource implements CopySource {
    /** The default key prefix if the source is kine, in which all keys that clients write start with a slash. */
    private static final Bytes SLASH = Bytes.utf8("/");

    private final EtcdConnection etcd;
    private final KeyRange range;

    /**
     * Creates a source.
     *
     * @param etcd the connection, which is closed with this source
     * @param prefix the prefix of the keys to read; empty for all keys
     */
    public EtcdSource(EtcdConnection etcd, Bytes prefix) {
        this.etcd = etcd;
        this.range = KeyRange.prefix(etcd.isKine() && prefix.isEmpty() ? SLASH : prefix);
    }

    @Override
    public String name() {
        return etcd.name();
    }

    @Override
    public KeyReader entries() {
        return new EtcdEntries(etcd, range);
    }

    @Override
    public long ttlSeconds(long lease) {
        return etcd.isKine() ? KineLeases.ttlSeconds(lease) : etcd.ttlSeconds(lease);
    }

    /**
     * Returns whether the lease may have expired in the source. Always true for kine, which expires each key
     * individually and cannot be queried about a lease.
     */
    @Override
    public boolean mayHaveExpired(long lease) {
        return etcd.isKine() || etcd.hasExpired(lease);
    }

    @Override
    public void close() {
        etcd.close();
    }
}
