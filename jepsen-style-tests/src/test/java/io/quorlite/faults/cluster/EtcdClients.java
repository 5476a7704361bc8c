package io.quorlite.faults.cluster;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.agent.pki.Credentials;
import io.quorlite.agent.pki.Pem;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.faults.Waiting;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Helpers for calling a node's etcd API over mutual TLS, without retries. */
final class EtcdClients {
    private static final long CALL_SECONDS = 10;
    static final ByteString EVERYTHING = ByteString.copyFrom(new byte[] {0});

    private EtcdClients() {}

    /**
     * Opens a channel.
     *
     * @param who the certificate in {@code pki} to present: client, admin or node
     */
    static ManagedChannel channel(String host, int port, Path pki, String who) throws IOException {
        Credentials credentials = matchingCredentials(pki, who);
        return NettyChannelBuilder.forAddress(host, port)
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(pki.resolve("ca.crt").toFile())
                        .keyManager(credentials.key(), credentials.chain())
                        .build())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /**
     * Reads a certificate and its key. A renewal replaces first the certificate and then the key, and a channel built between those steps
     * could never connect.
     */
    private static Credentials matchingCredentials(Path pki, String who) throws IOException {
        AtomicReference<Credentials> read = new AtomicReference<>();
        try {
            Waiting.until("the key that matches " + pki.resolve(who + ".crt"), Duration.ofSeconds(30), () -> {
                read.set(new Credentials(
                        Pem.privateKey(Files.readString(pki.resolve(who + ".key"))),
                        Pem.certificates(Files.readString(pki.resolve(who + ".crt")))));
                return matches(Objects.requireNonNull(read.get()));
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading " + pki);
        }
        return Objects.requireNonNull(read.get());
    }

    private static boolean matches(Credentials credentials) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(credentials.key());
        byte[] signed = signature.sign();
        signature.initVerify(credentials.certificate().getPublicKey());
        return signature.verify(signed);
    }

    static long put(ManagedChannel channel, String key, ByteString value) {
        return KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(value)
                        .build())
                .getHeader()
                .getRevision();
    }

    static long put(ManagedChannel channel, String key, String value) {
        return put(channel, key, ByteString.copyFromUtf8(value));
    }

    /** Returns the modification revision of every key, from a serializable read. */
    static Map<String, Long> modRevisions(ManagedChannel channel) {
        Map<String, Long> found = new TreeMap<>();
        for (KeyValue kv : KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder()
                        .setKey(EVERYTHING)
                        .setRangeEnd(EVERYTHING)
                        .setKeysOnly(true)
                        .setSerializable(true)
                        .build())
                .getKvsList()) {
            found.put(kv.getKey().toStringUtf8(), kv.getModRevision());
        }
        return found;
    }
}
