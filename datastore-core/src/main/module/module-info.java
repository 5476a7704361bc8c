/** The replicated store. */
open module io.quorlite.datastore {
    requires transitive io.quorlite.jdbc;
    requires transitive io.quorlite.jdbc.session;
    requires transitive java.sql;
    requires com.google.re2j;
    requires com.lmax.disruptor;
    requires io.grpc.netty.shaded;
    requires io.quorlite.sofajraft;
    requires java.management;
    requires jdk.unsupported;
    requires org.slf4j;
    requires org.xerial.sqlitejdbc;
    requires static org.jspecify;

    exports io.quorlite.backup;
    exports io.quorlite.datastore;
    exports io.quorlite.locks;
    exports io.quorlite.members;
    exports io.quorlite.mvcc;
    exports io.quorlite.replication;
    exports io.quorlite.roles;
    exports io.quorlite.system;
    exports io.quorlite.tls;
    exports io.quorlite.watch;

    exports io.quorlite.datastore.internal to io.quorlite.etcd, io.quorlite.node, io.quorlite.spring, io.quorlite.testkit;
    exports io.quorlite.datastore.internal.auth to io.quorlite.etcd, io.quorlite.node;
    exports io.quorlite.datastore.internal.replication to io.quorlite.etcd, io.quorlite.node;
    exports io.quorlite.internal.auth to io.quorlite.node;
    exports io.quorlite.internal.backup to io.quorlite.node;
    exports io.quorlite.internal.backup.changes to io.quorlite.node;
    exports io.quorlite.internal.backup.online to io.quorlite.node;
    exports io.quorlite.internal.health to io.quorlite.node;
    exports io.quorlite.internal.kvstore.file to io.quorlite.node;
    exports io.quorlite.internal.kvstore.index to io.quorlite.node;
    exports io.quorlite.internal.kvstore.table to io.quorlite.node;
    exports io.quorlite.internal.membership to io.quorlite.node;
    exports io.quorlite.internal.membership.roles to io.quorlite.node;
    exports io.quorlite.internal.memory to io.quorlite.etcd, io.quorlite.node;
    exports io.quorlite.internal.metrics to io.quorlite.etcd;
    exports io.quorlite.internal.migration.backup to io.quorlite.node;
    exports io.quorlite.internal.mvcc to io.quorlite.etcd;
    exports io.quorlite.internal.node to io.quorlite.node;
    exports io.quorlite.internal.raft.membership to io.quorlite.node;
    exports io.quorlite.internal.salvage to io.quorlite.node;
    exports io.quorlite.internal.storage.directory to io.quorlite.node, io.quorlite.spring;
    exports io.quorlite.internal.storage.disk to io.quorlite.node;
    exports io.quorlite.internal.storage.files to io.quorlite.node;
    exports io.quorlite.internal.storage.sqlite to io.quorlite.node;
    exports io.quorlite.internal.support to io.quorlite.etcd, io.quorlite.node, io.quorlite.spring, io.quorlite.testkit;
    exports io.quorlite.internal.system to io.quorlite.etcd, io.quorlite.node;
    exports io.quorlite.locks.internal to io.quorlite.etcd;

    uses io.quorlite.datastore.Datastore.Provider;

    provides io.quorlite.datastore.Datastore.Provider with io.quorlite.datastore.internal.StoreProvider;
    provides io.quorlite.jdbc.session.internal.SessionProvider with io.quorlite.internal.sql.storage.EmbeddedNodes;
}
