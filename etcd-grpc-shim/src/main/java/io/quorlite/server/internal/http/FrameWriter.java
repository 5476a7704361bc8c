package io.quorlite.server.internal.http;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.quorlite.jdbc.session.internal.Frames;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Writes the responses of one call of the JDBC driver as {@link Frames}. Confined to the connection's event loop. */
final class FrameWriter implements CallOutput, ResponseEncoding {
    private final ChannelHandlerContext ctx;

    FrameWriter(ChannelHandlerContext ctx) {
        this.ctx = ctx;
    }

    @Override
    public String contentType() {
        return "";
    }

    @Override
    public void writeResponse(InputStream message, OutputStream body) throws IOException {
        body.write(Frames.header(ByteBuffer.allocate(Frames.HEADER_BYTES), Frames.MESSAGE, message.available())
                .array());
        message.transferTo(body);
    }

    @Override
    public HttpReply errorReply(Status status) {
        return new HttpReply(
                status.getCode().value(), "", Objects.requireNonNullElse(status.getDescription(), ""), false, "");
    }

    @Override
    public void headers(Metadata metadata) {
        Map<String, String> headers = new HashMap<>();
        for (String name : metadata.keys()) {
            headers.put(name, String.valueOf(metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))));
        }
        var unused = ctx.writeAndFlush(Unpooled.wrappedBuffer(Frames.headers(headers)));
    }

    @Override
    public boolean endsWithStatus() {
        return true;
    }

    @Override
    public ChannelFuture send(HttpReply status) {
        byte[] payload = ((char) status.status() + status.body()).getBytes(StandardCharsets.UTF_8);
        return ctx.writeAndFlush(Unpooled.wrappedBuffer(Frames.frame(Frames.END, payload)));
    }

    @Override
    public void begin(String contentType, long length) {}

    @Override
    public void begin(String contentType) {}

    @Override
    public ChannelFuture part(ByteBuf part, boolean last) {
        return ctx.write(part);
    }

    @Override
    public void flush() {
        ctx.flush();
    }

    @Override
    public ChannelFuture end() {
        return send(errorReply(Status.OK));
    }
}
