package io.quorlite.server.internal.http;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;

/**
 * The destination of the responses of an {@link HttpCall}: an HTTP response, a WebSocket or the JDBC driver's frames.
 * Confined to the connection's event loop.
 */
interface CallOutput {
    /** Sends an error as the call's only response, and ends the output. */
    ChannelFuture send(HttpReply reply);

    /** Sends the headers with which the service accepts the call, if this output has a place for them. */
    default void headers(Metadata metadata) {}

    /** Returns whether {@link #send} can also follow responses. */
    default boolean endsWithStatus() {
        return false;
    }

    /** Begins a single response of {@code length} bytes. */
    void begin(String contentType, long length);

    /** Begins a stream of responses. */
    void begin(String contentType);

    /**
     * Writes a part of a response, and takes ownership of the buffer.
     *
     * @param last whether the part completes the response
     */
    ChannelFuture part(ByteBuf part, boolean last);

    void flush();

    /** Ends the output after the last response. */
    ChannelFuture end();
}
