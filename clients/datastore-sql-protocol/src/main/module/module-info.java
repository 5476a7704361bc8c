/** The SQL session interface, and the code that the driver and the store share. */
open module io.quorlite.jdbc.session {
    requires static io.grpc;
    requires static org.jspecify;

    exports io.quorlite.jdbc.session;

    exports io.quorlite.common.internal to io.quorlite.datastore, io.quorlite.etcd, io.quorlite.jdbc, io.quorlite.node, io.quorlite.remote;
    exports io.quorlite.jdbc.session.internal to io.quorlite.datastore, io.quorlite.etcd, io.quorlite.jdbc, io.quorlite.remote;
    exports io.quorlite.jdbc.session.internal.grpc to io.quorlite.etcd;
    exports io.quorlite.jdbc.session.internal.remote to io.quorlite.datastore, io.quorlite.etcd, io.quorlite.remote;
}
