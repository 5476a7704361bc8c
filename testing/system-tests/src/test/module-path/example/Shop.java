package example;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.etcd.EtcdServer;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Writes a key and a row in an embedded store, and prints what a gRPC client and a remote JDBC client read. */
public final class Shop {
    private Shop() {}

    public static void main(String[] args) throws Exception {
        System.out.println("module: " + Datastore.class.getModule().getName());
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(Path.of(args[0])));
                EtcdServer server = EtcdServer.start(
                        store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build())) {
            store.put(Op.Put.of(Bytes.utf8("greeting"), Bytes.utf8("hello"))).join();
            QuorliteDataSource shop = store.databases().dataSource("shop");
            try (Connection embedded = shop.getConnection()) {
                embedded.createStatement().execute("CREATE TABLE item AS SELECT 'bolt' AS name");
            }
            System.out.println("gRPC: " + greeting(server.port()));
            System.out.println("JDBC: " + item(server.port()));
        }
    }

    private static String greeting(int port) {
        ManagedChannel channel =
                ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            RangeRequest request = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("greeting"))
                    .build();
            return KVGrpc.newBlockingStub(channel).range(request).getKvs(0).getValue().toStringUtf8();
        } finally {
            channel.shutdownNow();
        }
    }

    private static String item(int port) throws SQLException {
        try (Connection remote = DriverManager.getConnection("jdbc:quorlite://127.0.0.1:" + port + "/shop");
                ResultSet row = remote.createStatement().executeQuery("SELECT name FROM item")) {
            row.next();
            return row.getString(1);
        }
    }
}
