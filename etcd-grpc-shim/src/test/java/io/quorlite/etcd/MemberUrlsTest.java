package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.internal.service.PeerUrls;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.MemberAddRequest;
import io.quorlite.etcd.proto.rpc.MemberRemoveRequest;
import io.quorlite.etcd.proto.rpc.MemberUpdateRequest;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.tls.TestCa;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberUrlsTest {
    private static final List<String> URLS = List.of("http://127.0.0.1:1", "http://127.0.0.1:2");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    Path folder;

    private MemberStore open(DatastoreConfig.Builder config) throws IOException {
        MemberStore store = MemberStore.open(config.build());
        opened.push(store);
        return store;
    }

    private ClusterGrpc.ClusterBlockingStub serve(MemberStore store) throws IOException {
        RunningServer server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        opened.push(server);
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        opened.push(channel::shutdownNow);
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void updatesTheUrlsOfAMemberWithoutAPeerPort() throws IOException {
        MemberStore store = open(DatastoreConfig.builder(folder));
        var cluster = serve(store);
        long id = store.status().replication().memberId();

        for (List<String> urls : List.of(URLS, URLS.subList(0, 1), URLS.subList(1, 2))) {
            var request = MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(urls);
            assertThat(cluster.memberUpdate(request.build()).getMembers(0).getPeerURLsList())
                    .isEqualTo(urls);
        }
    }

    @Test
    void reservesAllUrlsOfAMemberUntilItIsRemoved() throws IOException {
        MemberStore store =
                open(DatastoreConfig.builder(folder).peerAdvertise(new PeerAddress("127.0.0.1", FreePorts.drawOne())));
        var cluster = serve(store);
        var second = MemberAddRequest.newBuilder().addPeerURLs(URLS.get(1)).build();

        var added = cluster.memberAdd(
                        MemberAddRequest.newBuilder().addAllPeerURLs(URLS).build())
                .getMember();
        assertThat(added.getPeerURLsList()).isEqualTo(URLS);
        assertThatThrownBy(() -> cluster.memberAdd(second)).hasMessageContaining("Peer URLs already exists");

        cluster.memberRemove(
                MemberRemoveRequest.newBuilder().setID(added.getID()).build());
        assertThat(store.system().list("members/peer-urls/")).isEmpty();
        assertThat(cluster.memberAdd(second).getMembersCount()).isEqualTo(2);
    }

    @Test
    void dialsByAStoredSchemeOnlyAfterAMemberUpdateHasChangedOne() throws Exception {
        TestCa ca = new TestCa("peers");
        MemberStore store = open(DatastoreConfig.builder(folder)
                .peerSecurity(new DatastoreConfig.PeerSecurity(ca.identity(ca.issue(1)))));
        long id = store.status().replication().memberId();
        PeerAddress address = new PeerAddress("127.0.0.1", 1);
        PeerUrls urls = new PeerUrls(store);
        urls.store(id, URLS).join(); // as release 0.4 left them after a move to TLS

        assertThat(urls.usesTls(address)).isTrue();
        assertThat(urls.of(id, address)).allMatch(url -> url.startsWith("https://"));

        serve(store)
                .memberUpdate(MemberUpdateRequest.newBuilder()
                        .setID(id)
                        .addAllPeerURLs(URLS)
                        .build());
        assertThat(urls.usesTls(address)).isFalse();
    }
}
