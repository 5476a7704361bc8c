/** The client port, with etcd's API and remote SQL. */
open module io.quorlite.etcd {
    requires transitive io.quorlite.datastore;
    requires transitive com.google.protobuf;
    requires transitive io.grpc;
    requires transitive io.grpc.stub;
    requires com.google.common;
    requires com.google.gson;
    requires com.google.protobuf.util;
    requires com.nimbusds.jose.jwt;
    requires io.grpc.netty.shaded;
    requires io.grpc.protobuf;
    requires io.grpc.services;
    requires java.logging;
    requires java.naming;
    requires org.bouncycastle.provider;
    requires org.slf4j;
    requires static org.jspecify;

    exports io.quorlite.etcd;
    exports io.quorlite.etcd.proto.auth;
    exports io.quorlite.etcd.proto.election;
    exports io.quorlite.etcd.proto.health;
    exports io.quorlite.etcd.proto.kv;
    exports io.quorlite.etcd.proto.lock;
    exports io.quorlite.etcd.proto.rpc;
    exports io.quorlite.server;

    exports io.quorlite.etcd.internal to io.quorlite.node;
    exports io.quorlite.etcd.internal.auth to io.quorlite.node;
    exports io.quorlite.etcd.internal.host to io.quorlite.node;
    exports io.quorlite.etcd.internal.usage to io.quorlite.node;
    exports io.quorlite.server.internal.access to io.quorlite.node;
    exports io.quorlite.server.internal.flow to io.quorlite.node;
    exports io.quorlite.server.internal.grpc to io.quorlite.node;
    exports io.quorlite.server.internal.http to io.quorlite.node;
    exports io.quorlite.server.internal.metrics to io.quorlite.node;
}
