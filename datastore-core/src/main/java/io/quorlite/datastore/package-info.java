/**
 * An embedded datastore with etcd's data model: keys and values with revisions, transactions, watches and leases. Data
 * is durable on the local disk and, in a cluster, replicated by Raft. {@link io.quorlite.datastore.Datastore} is the
 * entry point; its requests and results are types of {@code io.quorlite.mvcc} and {@code io.quorlite.watch}.
 *
 * <h2>Open</h2>
 *
 * <p>Open one store per directory and keep it for the lifetime of the application. The directory is created if it does
 * not exist.
 *
 * <pre>{@code
 * Datastore store = Datastore.open(DatastoreConfig.inDirectory(dir));
 * }</pre>
 *
 * <h2>Write</h2>
 *
 * <p>A write is durable when its future completes. Each write gets its own revision, one higher than the previous one.
 *
 * <pre>{@code
 * long revision = store.put("greeting", "hello").join().revision();
 * }</pre>
 *
 * <p>Use a transaction for several atomic changes or for a conditional change. This one writes only if the key has not
 * been modified since {@code revision}:
 *
 * <pre>{@code
 * Bytes key = Bytes.utf8("greeting");
 * Txn txn = new Txn(
 *         List.of(Compare.modRevision(key, revision)),
 *         List.of(Op.Put.of(key, Bytes.utf8("hello again"))),
 *         List.of(Op.Range.of(KeyRange.single(key)))); // otherwise, read the current value
 * boolean written = store.txn(txn, ReadLevel.LINEARIZABLE).join().succeeded();
 * }</pre>
 *
 * <h2>Read</h2>
 *
 * <p>Read a key, a prefix or any range. These reads are linearizable; an {@link io.quorlite.mvcc.Op.Range} with a
 * {@link io.quorlite.datastore.ReadLevel} has all options. Old revisions stay readable until you call
 * {@link io.quorlite.datastore.Datastore#compact}, which you should do periodically.
 *
 * <pre>{@code
 * String greeting = store.get("greeting").join().orElseThrow().value().text();
 * RangeResult greetings = store.range(KeyRange.prefix("greet")).join();
 * }</pre>
 *
 * <h2>Watch</h2>
 *
 * <p>A watch receives every change from a given revision on, in order and exactly once. A
 * {@link io.quorlite.watch.WatchSink} offers more control, such as previous values and backpressure.
 *
 * <pre>{@code
 * var watch = store.watch(KeyRange.prefix("greet"), greetings.revision() + 1, event -> System.out.println(event));
 * watch.cancel(false); // ends the watch
 * }</pre>
 *
 * <h2>Lease</h2>
 *
 * <p>Keys attached to a lease are deleted if the lease is not renewed within its TTL. Use leases for presence and
 * sessions.
 *
 * <pre>{@code
 * long lease = store.grantLease(0, 60).join().id();
 * store.put(Op.Put.of(Bytes.utf8("workers/one"), Bytes.utf8("busy"), lease)).join();
 * store.keepLeaseAlive(lease).join(); // at least once in 60 seconds, or the key is deleted
 * }</pre>
 *
 * <p>{@link io.quorlite.locks.Locks} offers leases that renew automatically, locks and elections.
 *
 * <h2>SQL</h2>
 *
 * <p>The store also holds SQLite databases, which are replicated and durable like the keys. Each has a standard
 * {@code javax.sql.DataSource}. The first connection creates the database if it does not exist.
 *
 * <pre>{@code
 * try (Connection connection = store.databases().dataSource("app").getConnection();
 *         Statement statement = connection.createStatement()) {
 *     statement.execute("CREATE TABLE IF NOT EXISTS visitor(name TEXT PRIMARY KEY)");
 *     statement.execute("INSERT INTO visitor VALUES ('Ada') ON CONFLICT DO NOTHING");
 * }
 * }</pre>
 *
 * <h2>Errors</h2>
 *
 * <p>Futures fail with a {@link io.quorlite.datastore.DatastoreException}, which {@code join} wraps. A rejected request
 * has no effect. Only {@link io.quorlite.datastore.DatastoreException.Kind#OUTCOME_UNKNOWN} means that a write may have
 * been applied or may still be applied: check with a read before you retry a write that is not idempotent.
 *
 * <pre>{@code
 * try {
 *     store.put(Op.Put.of(Bytes.EMPTY, Bytes.utf8("nameless"))).join();
 * } catch (CompletionException e) {
 *     DatastoreException refused = (DatastoreException) e.getCause();
 *     System.out.println(refused.kind() + ": " + refused.getMessage());
 * }
 * }</pre>
 *
 * <p>After a fatal error, such as a disk failure, the store stops and rejects all requests;
 * {@link io.quorlite.datastore.Datastore#terminated} reports this. Close the store and reopen it, or exit the process.
 *
 * <h2>Threads</h2>
 *
 * <p>Every method may be called from any thread. Apart from {@code open}, {@code close} and methods documented as
 * blocking, none blocks. Futures share the store's callback threads, so run slow continuations with
 * {@code thenApplyAsync} and your own executor.
 *
 * <h2>Close</h2>
 *
 * <pre>{@code
 * store.close();
 * }</pre>
 *
 * <p>Closing unlocks the directory for the next {@code open}. Acknowledged writes are durable even if the store is
 * never closed.
 *
 * <h2>For clusters</h2>
 *
 * <p>The same API works in a cluster. {@link io.quorlite.datastore.DatastoreConfig.Builder#peers} makes the store a
 * cluster member. The rest of this package is for operating a cluster: {@link io.quorlite.datastore.ClusterMembers}
 * adds and removes members, {@link io.quorlite.datastore.Datastore#roleTargets()} controls automatic promotion and
 * demotion, {@link io.quorlite.datastore.Datastore#handOver} prepares for a restart, and
 * {@link io.quorlite.datastore.SystemRecords} holds cluster metadata.
 */
@NullMarked
package io.quorlite.datastore;

import org.jspecify.annotations.NullMarked;
