package io.quorlite.etcd.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FileStreamerTest {
    private static final int BYTES = 100_000;

    @TempDir
    Path folder;

    private final Client client = new Client();
    private FileChannel file;

    @BeforeEach
    void open() throws IOException {
        file = FileChannel.open(Files.write(folder.resolve("file"), new byte[BYTES]));
    }

    @Test
    void abortsTransferIfClientReadsNothing() {
        client.ready = false;

        send(Duration.ofMillis(1));

        assertThat(client.end).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(client.received).isZero();
        assertThat(file.isOpen()).isFalse();
    }

    /** The store closes the file to reclaim disk space if the client is too slow. */
    @Test
    void fileClosedDuringTransferFailsCallInsteadOfCompletingIt() {
        client.onFirst = file;

        send(Duration.ofMinutes(1));

        assertThat(client.end).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(client.received).isBetween(1L, BYTES - 1L);
    }

    @Test
    void interruptFailsCallAsUnavailable() {
        Thread.currentThread().interrupt();

        send(Duration.ofMinutes(1));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(client.end).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(file.isOpen()).isFalse();
    }

    private void send(Duration patience) {
        new FileStreamer<ByteString>(client, (part, remaining) -> part, patience).send(() -> file);
    }

    /** A client that accepts either all messages immediately or none. */
    private static final class Client extends ServerCallStreamObserver<ByteString> {
        boolean ready = true;
        long received;
        Status.@Nullable Code end;

        @Nullable FileChannel onFirst;

        @Override
        public void onNext(ByteString part) {
            received += part.size();
            if (onFirst != null) {
                try {
                    onFirst.close();
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            }
        }

        @Override
        public void onError(Throwable error) {
            end = Status.fromThrowable(error).getCode();
        }

        @Override
        public void onCompleted() {
            end = Status.Code.OK;
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }
}
