package io.quorlite.internal.auth;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Rights;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.util.List;

/**
 * Checks the permissions that requests need, following etcd's rules. A transaction needs the permissions of both
 * branches, whichever it takes. Using a lease needs write permission on all attached keys, because the lease can delete
 * them.
 *
 * <p>Each method throws an {@link AuthException} if a permission is missing. Stateless.
 */
public final class RequestAuthorizer {
    private RequestAuthorizer() {}

    public static void require(Rights rights, Txn txn, LeaseTable leases) {
        if (rights.isRoot()) {
            return;
        }
        for (Compare compare : txn.compares()) {
            if (!compare.isVoid()) {
                rights.requireRead(compare.range());
            }
        }
        require(rights, txn.success(), leases);
        require(rights, txn.failure(), leases);
    }

    private static void require(Rights rights, List<Op> ops, LeaseTable leases) {
        for (Op op : ops) {
            if (op instanceof Op.Range range) {
                rights.requireRead(range.keys());
            } else if (op instanceof Op.Put put) {
                require(rights, put, leases);
            } else if (op instanceof Op.DeleteRange delete) {
                rights.requireWrite(delete.keys());
                if (delete.prevKv()) {
                    rights.requireRead(delete.keys());
                }
            } else if (op instanceof Op.Nested nested) {
                require(rights, nested.txn(), leases);
            } else {
                throw new AssertionError(op);
            }
        }
    }

    private static void require(Rights rights, Op.Put put, LeaseTable leases) {
        KeyRange key = KeyRange.single(put.key());
        rights.requireWrite(key);
        if (put.lease() != 0) {
            requireLease(rights, put.lease(), leases);
        }
        if (put.prevKv()) {
            rights.requireRead(key);
        }
    }

    /** Checks that the caller may revoke the lease, renew it, or attach a key to it. */
    public static void requireLease(Rights rights, long lease, LeaseTable leases) {
        rights.requireWriteOfAll(from -> leases.keyFrom(lease, from));
    }

    /** Checks that the caller may list the keys that are attached to a lease. */
    public static void requireKeys(Rights rights, List<Bytes> attached) {
        rights.requireUser();
        for (Bytes key : attached) {
            rights.requireRead(KeyRange.single(key));
        }
    }
}
