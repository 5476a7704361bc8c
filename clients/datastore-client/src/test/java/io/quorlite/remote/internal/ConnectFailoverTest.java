package io.quorlite.remote.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorlite.jdbc.session.internal.SessionStream;
import io.quorlite.jdbc.session.internal.grpc.SessionFrame;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@RealTime
@Timeout(120)
@JdkSensitive
class ConnectFailoverTest {
    @Test
    void triesNextHostIfConnectionIsLostDuringFirstRequest() throws IOException {
        Server first = stoppingAtFirstRequest("the first member is stopping");
        Server second = stoppingAtFirstRequest("the second member is stopping");
        try {
            String url = "jdbc:quorlite://127.0.0.1:%d,127.0.0.1:%d/app?connectTimeout=30"
                    .formatted(first.getPort(), second.getPort());

            assertThatThrownBy(() -> DriverManager.getConnection(url))
                    .hasMessageContainingAll("the first member", "the second member")
                    .extracting(failure -> ((SQLException) failure).getSQLState())
                    .isEqualTo("08001");
        } finally {
            first.shutdownNow();
            second.shutdownNow();
        }
    }

    private static Server stoppingAtFirstRequest(String reason) throws IOException {
        ServerServiceDefinition service = ServerServiceDefinition.builder(SessionStream.SERVICE)
                .addMethod(SessionFrame.CONVERSE, (call, headers) -> {
                    call.sendHeaders(new Metadata());
                    call.request(1);
                    return new ServerCall.Listener<SessionFrame>() {
                        @Override
                        public void onMessage(SessionFrame request) {
                            call.close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
                        }
                    };
                })
                .build();
        return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(service)
                .build()
                .start();
    }
}
