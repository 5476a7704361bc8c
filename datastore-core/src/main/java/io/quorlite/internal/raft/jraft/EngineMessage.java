package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.ErrorResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.GetFileRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.GetFileResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.PingRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.ReadIndexRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.ReadIndexResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.TimeoutNowRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.TimeoutNowResponse;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The SOFAJRaft requests that members exchange, each with its kind number and response type. Only the number is sent,
 * because Java class names differ between builds that must interoperate.
 */
@SuppressWarnings("ImmutableEnumChecker") // protobuf messages are immutable, but their interface is not annotated
enum EngineMessage {
    APPEND_ENTRIES(1, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.getDefaultInstance()),
    REQUEST_VOTE(2, RequestVoteRequest.getDefaultInstance(), RequestVoteResponse.getDefaultInstance()),
    INSTALL_SNAPSHOT(3, InstallSnapshotRequest.getDefaultInstance(), InstallSnapshotResponse.getDefaultInstance()),
    TIMEOUT_NOW(4, TimeoutNowRequest.getDefaultInstance(), TimeoutNowResponse.getDefaultInstance()),
    READ_INDEX(5, ReadIndexRequest.getDefaultInstance(), ReadIndexResponse.getDefaultInstance()),
    GET_FILE(6, GetFileRequest.getDefaultInstance(), GetFileResponse.getDefaultInstance()),
    PING(7, PingRequest.getDefaultInstance(), ErrorResponse.getDefaultInstance());

    /**
     * The constants by their request's Java class. The protobuf name is not used as the key, because looking it up
     * loads a megabyte of descriptors.
     */
    private static final Map<Class<?>, EngineMessage> BY_CLASS = new HashMap<>();

    static {
        for (EngineMessage message : values()) {
            BY_CLASS.put(message.request.getClass(), message);
        }
    }

    private final int kind;
    private final Message request;
    private final Message response;

    EngineMessage(int kind, Message request, Message response) {
        this.kind = kind;
        this.request = request;
        this.response = response;
    }

    int kind() {
        return kind;
    }

    /** Returns the request's default instance, which provides the parser. */
    Message request() {
        return request;
    }

    /** Returns the response's default instance, which provides the parser. */
    Message response() {
        return response;
    }

    /** Returns the request's protobuf name. Only for tests and error messages, because it loads the descriptors. */
    String protoName() {
        return request.getDescriptorForType().getFullName();
    }

    /** Returns the constant for a request, or null if members do not exchange that request. */
    static @Nullable EngineMessage of(Message request) {
        return BY_CLASS.get(request.getClass());
    }

    /**
     * Returns the constant for the request class name that a SOFAJRaft processor declares, or null if there is none.
     */
    static @Nullable EngineMessage ofJavaClass(String className) {
        for (EngineMessage message : values()) {
            if (message.request.getClass().getName().equals(className)) {
                return message;
            }
        }
        return null;
    }
}
