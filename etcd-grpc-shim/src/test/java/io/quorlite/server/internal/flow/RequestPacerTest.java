package io.quorlite.server.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestPacerTest {
    private static final int MIB = 1 << 20;
    private static final int PREFIX_BYTES = 5;

    private final RequestPacer.Budget budget = new RequestPacer.Budget();
    private final List<Uploader> uploaders = new ArrayList<>();

    /** A connection with a manual clock, whose frames go straight to the pacer. */
    private final class Uploader {
        final Http2ConnectionHandler handler = new Http2ConnectionHandlerBuilder()
                .server(true)
                .frameListener(new Http2FrameAdapter())
                .gracefulShutdownTimeoutMillis(0)
                .build();
        final EmbeddedChannel channel = new EmbeddedChannel(handler);
        final List<Http2Stream> puts = new ArrayList<>();

        Uploader() {
            channel.freezeTime();
            RequestPacer.install(handler, budget);
            uploaders.add(this);
        }

        /** Begins {@code count} puts of 1 MiB. */
        Uploader announce(int count) throws Http2Exception {
            return announce(count, MIB);
        }

        Uploader announce(int count, int bytes) throws Http2Exception {
            for (int i = 0; i < count; i++) {
                Http2Stream put = handler.connection().remote().createStream(2 * puts.size() + 1, false);
                puts.add(put);
                handler.decoder()
                        .frameListener()
                        .onHeadersRead(
                                channel.pipeline().firstContext(),
                                put.id(),
                                new DefaultHttp2Headers().path("/etcdserverpb.KV/Put"),
                                0,
                                (short) 16,
                                false,
                                0,
                                false);
                send(put, Unpooled.buffer().writeByte(0).writeInt(bytes - PREFIX_BYTES), false);
            }
            elapse(0);
            return this;
        }

        void upload(Http2Stream put) throws Http2Exception {
            send(put, Unpooled.wrappedBuffer(new byte[MIB - PREFIX_BYTES]), true);
        }

        private void send(Http2Stream put, ByteBuf data, boolean end) throws Http2Exception {
            handler.decoder().frameListener().onDataRead(channel.pipeline().firstContext(), put.id(), data, 0, end);
        }

        List<Http2Stream> admitted() {
            return puts.stream()
                    .filter(put -> put.state() != Http2Stream.State.CLOSED
                            && handler.decoder().flowController().initialWindowSize(put) > 0)
                    .toList();
        }
    }

    private void elapse(long millis) {
        uploaders.forEach(each -> each.channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS));
        for (int round = 0; round < 10; round++) {
            uploaders.forEach(each -> each.channel.runPendingTasks());
        }
    }

    @AfterEach
    void close() {
        uploaders.forEach(each -> each.channel.finishAndReleaseAll());
    }

    @Test
    void admitsOtherConnectionsAtOnceBesideASlowUploader() throws Exception {
        Uploader slow = new Uploader().announce(32);
        Uploader fast = new Uploader();

        for (int i = 0; i < 25; i++) {
            elapse(100);
            assertThat(fast.announce(1).admitted()).hasSize(1);
            fast.upload(fast.puts.get(i));
            fast.puts.get(i).close();
        }

        assertThat(slow.admitted()).hasSizeBetween(8, 16);
    }

    @Test
    void writesThatHaveArrivedHoldBackOthersUntilTheyComplete() throws Exception {
        Uploader burst = new Uploader().announce(4);
        for (Http2Stream put : burst.puts) {
            burst.upload(put);
        }
        Uploader next = new Uploader().announce(2);
        elapse(500);
        assertThat(next.admitted()).isEmpty();

        burst.puts.get(0).close();
        elapse(0);

        assertThat(next.admitted()).hasSize(1);
    }

    @Test
    void limitsTheAdmittedBytesIfAllClientsPause() throws Exception {
        for (int i = 0; i < 30; i++) {
            new Uploader().announce(1);
        }
        for (int i = 0; i < 9; i++) {
            elapse(100);
        }

        assertThat(uploaders).flatMap(Uploader::admitted).hasSize(12);
    }

    @Test
    void aConnectionIsFastAgainAfterAPromptUpload() throws Exception {
        Uploader paused = afterLateUploads(2);
        paused.announce(1).upload(paused.puts.get(2));
        paused.puts.forEach(Http2Stream::close);
        new Uploader().announce(32);
        elapse(100);

        assertThat(paused.announce(1).admitted()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1024, 1", "2, 200, 1", "2, 1024, 0"})
    void onlyALargePutAfterRepeatedLateUploadsWaitsForASlowUploader(int late, int kib, int admitted) throws Exception {
        Uploader client = afterLateUploads(late);
        new Uploader().announce(32);
        elapse(100);

        assertThat(client.announce(1, kib << 10).admitted()).hasSize(admitted);
    }

    @Test
    void promptConnectionsAndModestPutsPassManySlowUploaders() throws Exception {
        Uploader known = new Uploader().announce(1);
        known.upload(known.puts.get(0));
        known.puts.get(0).close();
        for (int i = 0; i < 30; i++) {
            new Uploader().announce(2);
        }
        for (int i = 0; i < 5; i++) {
            elapse(100);
        }

        assertThat(known.announce(1).admitted()).hasSize(1);
        assertThat(new Uploader().announce(1, 100_000).admitted()).hasSize(1);
    }

    private Uploader afterLateUploads(int count) throws Http2Exception {
        Uploader client = new Uploader();
        for (int i = 0; i < count; i++) {
            client.announce(1);
            elapse(100);
            client.upload(client.puts.get(i));
            client.puts.get(i).close();
        }
        return client;
    }
}
