package io.quorlite.internal.raft.jraft;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.quorlite.internal.raft.transport.FrameBody;
import io.quorlite.sofajraft.protobuf.CodedInputStream;
import io.quorlite.sofajraft.protobuf.CodedOutputStream;
import io.quorlite.sofajraft.protobuf.InvalidProtocolBufferException;
import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.protobuf.UnsafeByteOperations;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.ErrorResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.TimeoutNowRequest;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A protobuf message as the payload of a frame. A response has a one-byte prefix that distinguishes the request's
 * normal response type from SOFAJRaft's {@code ErrorResponse}.
 */
final class ProtoBody implements FrameBody {
    private static final int ERROR = 0;
    private static final int RESPONSE = 1;
    private static final int NONE = -1;

    private final int prefix;
    private final Message message;
    private final int messageBytes;

    private ProtoBody(int prefix, Message message) {
        this.prefix = prefix;
        this.message = message;
        this.messageBytes = message.getSerializedSize();
    }

    static ProtoBody request(Message request) {
        return new ProtoBody(NONE, request);
    }

    static ProtoBody response(Message response) {
        return new ProtoBody(response instanceof ErrorResponse ? ERROR : RESPONSE, response);
    }

    @Override
    public int bytes() {
        return messageBytes + (prefix == NONE ? 0 : 1);
    }

    /** Returns whether the message is a heartbeat or belongs to an election. */
    @Override
    public boolean isUrgent() {
        return message instanceof AppendEntriesRequest append
                ? append.getEntriesCount() == 0 && !append.hasData()
                : message instanceof RequestVoteRequest || message instanceof TimeoutNowRequest;
    }

    @Override
    public void write(ByteBuf out) {
        if (prefix != NONE) {
            out.writeByte(prefix);
        }
        int start = out.writerIndex();
        CodedOutputStream stream = CodedOutputStream.newInstance(out.nioBuffer(start, messageBytes));
        try {
            message.writeTo(stream);
            stream.flush();
            stream.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot serialise " + message.getDescriptorForType().getFullName(), e);
        }
        out.writerIndex(start + messageBytes);
    }

    static Message parseRequest(EngineMessage kind, ByteBuf payload) throws InvalidProtocolBufferException {
        return parse(kind.request(), payload);
    }

    static Message parseResponse(EngineMessage kind, ByteBuf payload) throws InvalidProtocolBufferException {
        if (!payload.isReadable()) {
            throw new InvalidProtocolBufferException("an empty response to " + kind.protoName());
        }
        return parse(
                payload.readUnsignedByte() == ERROR ? ErrorResponse.getDefaultInstance() : kind.response(), payload);
    }

    /** Parses a message that stays valid after the buffer is released. Its fields share one copy of the bytes. */
    private static Message parse(Message empty, ByteBuf payload) throws InvalidProtocolBufferException {
        CodedInputStream copy =
                UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(payload)).newCodedInput();
        copy.enableAliasing(true);
        return empty.getParserForType().parseFrom(copy);
    }
}
