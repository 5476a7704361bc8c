package io.quorlite.server.internal.sql;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionContract;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.grpc.MemberRole;
import io.quorlite.jdbc.session.internal.grpc.SessionFrame;
import io.quorlite.jdbc.session.internal.remote.RemoteSession;
import io.quorlite.jdbc.session.internal.remote.SqlTransport;
import io.quorlite.jdbc.session.internal.remote.SqlTransportException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the session contract over gRPC, which the drivers of earlier releases use. */
class GrpcLibraryClientTest extends SessionContract {
    @TempDir
    private Path temp;

    @SuppressWarnings("NullAway.Init") // set by database()
    private CountingMember member;

    @SuppressWarnings("NullAway.Init") // set by database()
    private ManagedChannel channel;

    @Override
    protected SessionSource database() throws Exception {
        member = new CountingMember(MemberRole.LEADER, (name, create) -> new PlainSessionSource(temp.resolve(name)));
        channel = NettyChannelBuilder.forTarget(member.address()).usePlaintext().build();
        return new SessionSource() {
            @Override
            public Session open() {
                return new RemoteSession(new Stream(channel), "test.db", true);
            }

            @Override
            public String url() {
                return "jdbc:quorlite://" + member.address() + "/test.db";
            }
        };
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow();
        member.close();
    }

    private static final class Stream extends ClientCall.Listener<SessionFrame> implements SqlTransport {
        private static final int PART_BYTES = 1 << 20;

        private final ClientCall<SessionFrame, SessionFrame> call;
        private final Map<Integer, CompletableFuture<byte[]>> pending = new HashMap<>();
        private int number;
        private boolean closed;

        Stream(ManagedChannel channel) {
            call = channel.newCall(
                    SessionFrame.CONVERSE.toBuilder()
                            .setFullMethodName("quorlite.sql.v1.Sessions/Converse")
                            .build(),
                    CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public synchronized CompletableFuture<byte[]> send(byte[] message) {
            if (closed) {
                return CompletableFuture.failedFuture(new SqlTransportException(false, "closed"));
            }
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            pending.put(++number, reply);
            for (int from = 0; from < message.length; from += PART_BYTES) {
                int to = Math.min(message.length, from + PART_BYTES);
                call.sendMessage(new SessionFrame(number, to < message.length, Arrays.copyOfRange(message, from, to)));
            }
            return reply;
        }

        @Override
        public synchronized void onMessage(SessionFrame reply) {
            Objects.requireNonNull(pending.remove(reply.number())).complete(reply.message());
        }

        @Override
        public synchronized void onClose(Status status, Metadata trailers) {
            closed = true;
            pending.values().forEach(reply -> reply.completeExceptionally(new SqlTransportException(true, "closed")));
        }

        @Override
        public int retryMillis() {
            return 0;
        }

        @Override
        public int waitMillis() {
            return 20_000;
        }

        @Override
        public int messageBytesMax() {
            return 9 << 20;
        }

        @Override
        public synchronized void close() {
            if (!closed) {
                closed = true;
                call.halfClose();
            }
        }
    }
}
