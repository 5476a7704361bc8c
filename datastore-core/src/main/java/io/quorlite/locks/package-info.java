/**
 * Self-renewing leases, locks and leader elections for applications that embed a member.
 * {@link io.quorlite.locks.Locks} is the entry point. Locks and elections share their queues with {@code etcdctl lock},
 * {@code etcdctl elect} and etcd's client libraries.
 *
 * <pre>{@code
 * try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(dir));
 *         FencedLock lock = Locks.of(store).lock("locks/greeting", Duration.ofSeconds(10))) {
 *     lock.onLost(reason -> System.out.println("stop working: " + reason.getMessage()));
 *     lock.write(Op.Put.of(Bytes.utf8("greeting"), Bytes.utf8("hello"))).join(); // fails for a former holder
 * }
 * }</pre>
 */
@NullMarked
package io.quorlite.locks;

import org.jspecify.annotations.NullMarked;
