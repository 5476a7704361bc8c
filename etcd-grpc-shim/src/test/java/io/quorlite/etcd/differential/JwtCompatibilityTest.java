package io.quorlite.etcd.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.ServerHostSettings;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.auth.TokenSettings;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.AuthEnableRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleAddRequest;
import io.quorlite.etcd.proto.rpc.AuthUserAddRequest;
import io.quorlite.etcd.proto.rpc.AuthUserChangePasswordRequest;
import io.quorlite.etcd.proto.rpc.AuthUserGrantRoleRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With the same key and settings, Quorlite and a real etcd accept each other's JWTs. */
@RealTime
@SafetyVerdict
@Full
@JdkSensitive
class JwtCompatibilityTest {
    @TempDir
    Path folder;

    @Test
    void etcdAndQuorliteAcceptEachOthersTokens() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        String setting = "jwt,sign-method=PS384,ttl=10m,priv-key=" + key();
        DatastoreConfig config = DatastoreConfig.inDirectory(folder.resolve("ours"));
        try (RealEtcd etcd = RealEtcd.startGroup(
                                folder.resolve("etcd"),
                                1,
                                "--unsafe-no-fsync",
                                "--bcrypt-cost=4",
                                "--auth-token=" + setting)
                        .get(0);
                Peer there = new Peer("etcd", etcd.port());
                MemberStore store = MemberStore.open(config);
                RunningServer server = serve(store, setting);
                Peer here = new Peer("quorlite", server.port())) {
            here.awaitReady(30);
            for (Peer peer : List.of(there, here)) {
                enable(peer);
            }
            String theirs = there.login("root", "secret");
            String ours = here.login("root", "secret");
            for (Peer peer : List.of(there, here)) {
                assertThat(put(peer, theirs)).startsWith("header");
                assertThat(put(peer, ours)).startsWith("header");
                assertThat(put(peer, ours + "A")).startsWith("UNAUTHENTICATED: etcdserver: invalid auth token");

                peer.with(ours)
                        .call(AuthUserChangePasswordRequest.newBuilder()
                                .setName("root")
                                .setPassword("another")
                                .build());
                assertThat(put(peer, theirs)).startsWith("INVALID_ARGUMENT: etcdserver: revision of auth store is old");
            }
        }
    }

    private static String put(Peer peer, String token) {
        return peer.with(token)
                .call(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .build());
    }

    private Path key() throws Exception {
        byte[] key = TestKeys.of("RSA").getPrivate().getEncoded();
        return Files.writeString(
                folder.resolve("key.pem"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n");
    }

    private static RunningServer serve(MemberStore store, String setting) throws IOException {
        return RunningServer.start(
                store.direct(),
                EtcdServerConfig.builder().listen("127.0.0.1", 0).build(),
                ServerHostSettings.DEFAULT.withAccess(
                        new AccessConfig(TokenSettings.parse(setting), 4, AccessConfig::commonName, false)));
    }

    private static void enable(Peer peer) {
        peer.call(AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword("secret")
                .build());
        peer.call(AuthRoleAddRequest.newBuilder().setName("root").build());
        peer.call(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        peer.call(AuthEnableRequest.getDefaultInstance());
    }
}
