/** An application that embeds a store and serves it. It reads the store, JDBC and gRPC through that module. */
module example {
    requires io.quorlite.etcd;
}
