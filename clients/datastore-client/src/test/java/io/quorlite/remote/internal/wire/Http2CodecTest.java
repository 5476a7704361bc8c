package io.quorlite.remote.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what proxies may send, but gRPC's server does not. Frames are written in hex: length, type, flags, stream,
 * payload.
 */
class Http2CodecTest {
    private static final String SETTINGS = "000000 04 00 00000000";

    /** The status 200 and the content type {@code application/grpc}. */
    private static final String ACCEPTED = "88 5f10 6170706c69636174696f6e2f67727063";

    private final Http2Codec codec = new Http2Codec();
    private final ByteBuffer in = ByteBuffer.allocate(1 << 17);
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void startCall() {
        codec.start(Map.of(":path", "/a/b"), new ResponseListener() {
            @Override
            public void onHeaders(Map<String, String> headers) {
                events.add("accepted");
            }

            @Override
            public void onMessage(byte[] message) {
                events.add(HexFormat.of().formatHex(message));
            }

            @Override
            public void onClose(GrpcStatus status) {
                events.add(status.code() + " " + status.text());
            }
        });
        sent();
    }

    /** Delivers frames one byte at a time. */
    private void receive(String... frames) throws ProtocolException {
        for (byte next : HexFormat.of().parseHex(String.join("", frames).replace(" ", ""))) {
            codec.read(in.put(next).flip());
            in.compact();
        }
    }

    private String sent() {
        ByteBuffer out = ByteBuffer.allocate(1 << 17);
        codec.write(out);
        return HexFormat.of().formatHex(out.array(), 0, out.position());
    }

    @Test
    void readsMessagesAcrossPaddedContinuedAndUnknownFrames() throws ProtocolException {
        receive(
                SETTINGS,
                "000009 01 28 00000001 02 0000000010 88 0000",
                "000012 09 04 00000001" + ACCEPTED.substring(2),
                "000001 fa 00 00000000 00",
                "000005 00 08 00000001 01 000000 00",
                "000009 00 00 00000001 0002abcd 0000000000");

        assertThat(events).containsExactly("accepted", "abcd", "");
    }

    @Test
    void sendsOnlyWhatTheServersWindowAllows() throws ProtocolException {
        receive("000006 04 00 00000000 0004 00000002");
        assertThat(sent()).isEqualTo("000000040100000000");
        codec.send(ByteBuffer.wrap(new byte[] {1, 2, 3}));
        codec.halfClose();

        assertThat(sent()).isEqualTo("000002000000000001" + "0102");
        assertThat(sent()).isEmpty();
        receive("000004 08 00 00000001 00000010");
        assertThat(sent()).isEqualTo("000001000000000001" + "03" + "000000000100000001");
    }

    @Test
    void acceptedCallSurvivesGoAwayAndRepliesToPings() throws ProtocolException {
        receive(SETTINGS, "000013 01 04 00000001" + ACCEPTED, "00000b 07 00 00000000 00000001 00000000 627965");
        sent();
        receive("000008 06 00 00000000 0102030405060708");

        assertThat(sent()).isEqualTo("000008060100000000" + "0102030405060708");
        assertThat(events).containsExactly("accepted");
        assertThat(codec.goAwayReason()).isEqualTo("bye");
    }

    @ParameterizedTest
    @CsvSource({
        "000005 01 04 00000001 4803353033, UNAVAILABLE the response has the HTTP status 503",
        "000001 01 05 00000001 8d, UNIMPLEMENTED the response has the HTTP status 404",
        "000001 01 04 00000001 88, UNKNOWN the response has the HTTP status 200",
        "000004 03 00 00000001 00000007, UNAVAILABLE the server reset the stream with HTTP/2 error 7",
        "000008 07 00 00000000 00000000 00000000, UNAVAILABLE the server accepts no more calls",
        "000000 00 01 00000001, INTERNAL the response ended without a gRPC status"
    })
    void endsCallThatGetsNoGrpcResponse(String frame, String status) throws ProtocolException {
        receive(SETTINGS, frame);

        assertThat(events).singleElement().asString().startsWith(status);
        assertThat(codec.send(ByteBuffer.allocate(1))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "004001 00 00 00000001, an HTTP/2 frame of 16385 bytes",
        "000005 00 00 00000001 0000400001, a gRPC message of 4194305 bytes",
        "000005 00 00 00000001 00ffffffff, a gRPC message of 4294967295 bytes",
        "000005 00 00 00000001 0100000001, compressed",
        "000001 00 08 00000001 05, truncated",
        "000002 01 04 00000001 0005, truncated",
        "000001 01 04 00000001 be, missing table entry 62",
        "000006 01 04 00000001 ffffffffff01, too large",
        "000006 01 04 00000001 0884ffffffff, invalid Huffman code"
    })
    void rejectsMalformedFrames(String frame, String message) {
        assertThatThrownBy(() -> receive(SETTINGS, frame))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining(message);
    }

    @Test
    void limitsHeadersAndUnsentReplies() {
        assertThatThrownBy(() -> receive(SETTINGS.repeat(Http2Codec.CONTROL_FRAMES_MAX + 1)))
                .hasMessageContaining("does not read");
        sent();
        in.clear();
        assertThatThrownBy(() -> receive(("004000 09 00 00000001" + "88".repeat(1 << 14)).repeat(5)))
                .hasMessageContaining("headers of 81920 bytes");
    }

    @Test
    void rejectsServerThatSpeaksHttp1() {
        assertThatThrownBy(() -> receive("485454502f312e3120343030")).hasMessageContaining("does not speak HTTP/2");
    }

    @Test
    void decodesPercentEncodedStatusMessage() {
        assertThat(GrpcStatus.of(Map.of("grpc-status", "7", "grpc-message", "Zo%C3%AB 5% %zz %41")))
                .isEqualTo(new GrpcStatus(GrpcStatus.Code.PERMISSION_DENIED, "Zoë 5% %zz A"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, Integer.MAX_VALUE})
    void decodesEveryByteAsNettyEncodesIt(int huffmanThreshold) throws Exception {
        DefaultHttp2HeadersEncoder encoder =
                new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, true, 16, huffmanThreshold);
        encoder.maxHeaderTableSize(0);
        for (char next = 0; next < 256; next++) {
            String value = next + "e".repeat(200); // Netty uses the Huffman code only if it saves bytes
            ByteBuf block = Unpooled.buffer();
            encoder.encodeHeaders(
                    1,
                    new DefaultHttp2Headers(false)
                            .status("502")
                            .add("server", "x")
                            .add("name", value),
                    block);

            assertThat(Hpack.decode(block.nioBuffer())).isEqualTo(Map.of(":status", "502", "name", value));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 126, 127, 128, 254, 255, 5_000})
    void nettyDecodesEncodedHeaders(int length) throws Http2Exception {
        String token = "t".repeat(length);
        ByteBuf block = Unpooled.wrappedBuffer(Hpack.encode(Map.of("token", token)));

        assertThat(new DefaultHttp2HeadersDecoder().decodeHeaders(1, block).get("token"))
                .hasToString(token);
    }
}
