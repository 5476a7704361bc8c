/** The node as a library. */
open module io.quorlite.node {
    requires transitive io.quorlite.datastore;
    requires io.quorlite.etcd;
    requires com.github.luben.zstd_jni;
    requires com.google.crypto.tink;
    requires com.google.gson;
    requires io.grpc.netty.shaded;
    requires java.management;
    requires java.naming;
    requires java.net.http;
    requires java.xml;
    requires jdk.management;
    requires org.bouncycastle.pkix;
    requires org.bouncycastle.provider;
    requires org.slf4j;
    requires org.snakeyaml.engine;
    requires static org.jspecify;

    exports io.quorlite.node;

    exports io.quorlite.node.internal.host.config to io.quorlite.spring;
}
