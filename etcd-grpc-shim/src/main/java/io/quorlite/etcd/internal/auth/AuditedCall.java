package io.quorlite.etcd.internal.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.internal.usage.UsageCall;
import io.quorlite.server.internal.access.AccessTable;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.flow.ClientName;
import io.quorlite.server.internal.grpc.AuditLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;

/** A gRPC call that writes its outcome to the {@link AuditLog} if it is administrative or denied. Thread-safe. */
final class AuditedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /** The fields of requests that are logged. Any other field may be a secret. */
    private static final Set<String> FIELDS = Set.of(
            "name",
            "user",
            "role",
            "perm",
            "permType",
            "key",
            "range_end",
            "ID",
            "targetID",
            "memberID",
            "peerURLs",
            "isLearner",
            "action",
            "alarm");

    private static final int REQUEST_BYTES_MAX = 16 << 10;

    private final AuditLog audit;
    private final AtomicBoolean logged = new AtomicBoolean();
    private volatile Caller caller = Caller.NOBODY;
    private volatile String object = "";

    AuditedCall(ServerCall<Q, R> call, AuditLog audit) {
        super(call);
        this.audit = audit;
    }

    private static boolean isAudited(String method) {
        return isAudited(method, AccessTable.groupOf(method));
    }

    /** Returns whether a method of {@code group} can make an administrative change or copy the data. */
    static boolean isAudited(String method, OperationGroup group) {
        return group == OperationGroup.ADMINISTER || method.equals(AccessTable.ALARM);
    }

    void identify(Caller authenticated) {
        caller = authenticated;
        UsageCall.identify(delegate(), authenticated);
    }

    private String method() {
        return getMethodDescriptor().getFullMethodName();
    }

    /** Returns a listener that notes the object of an administrative request or a login, and a cancellation. */
    ServerCall.Listener<Q> observing(ServerCall.Listener<Q> listener) {
        if (!isAudited(method()) && !method().equals(AccessTable.AUTHENTICATE)) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            @SuppressWarnings("unchecked") // Q is InputStream if the message is one
            public void onMessage(Q message) {
                super.onMessage(message instanceof InputStream encoded ? (Q) inspect(encoded) : message);
            }

            @Override
            public void onCancel() {
                log(Status.CANCELLED); // the change may still take effect
                super.onCancel();
            }
        };
    }

    /** Describes a request, and returns a stream with the same bytes. */
    private InputStream inspect(InputStream encoded) {
        InputStream unread = encoded;
        try {
            if (encoded.available() <= REQUEST_BYTES_MAX
                    && getMethodDescriptor().getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
                byte[] bytes = encoded.readAllBytes();
                unread = new ByteArrayInputStream(bytes);
                object = describe(
                        DynamicMessage.parseFrom(schema.getMethodDescriptor().getInputType(), bytes));
            } else {
                object = "(too-large)";
            }
        } catch (IOException e) {
            object = "(malformed)"; // the service reports the error
        }
        return unread;
    }

    private static String describe(Message request) {
        StringJoiner text = new StringJoiner(",");
        request.getAllFields().forEach((field, value) -> {
            if (FIELDS.contains(field.getName())) {
                text.add(
                        value instanceof Message nested
                                ? describe(nested)
                                : field.getName() + ":"
                                        + (value instanceof ByteString bytes
                                                ? bytes.toStringUtf8()
                                                : value instanceof Long id ? Long.toHexString(id) : value));
            }
        });
        return text.toString();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        log(status);
        super.close(status, trailers);
    }

    /** Logs a denial that does not end the call, such as that of one watch in a stream. */
    void denied() {
        audit.denied(client(), method(), object);
    }

    private void log(Status status) {
        boolean denied = StatusMapper.isDenial(status);
        // listing is the default action of Alarm, and health checks poll it
        boolean lists = method().equals(AccessTable.ALARM) && !object.contains("action:") && !object.startsWith("(");
        if ((!denied && (lists || !isAudited(method()))) || logged.getAndSet(true)) {
            return;
        }
        if (denied) {
            denied();
        } else {
            AuditLog.write(
                    client().userText(),
                    client().addressText(),
                    method(),
                    object,
                    status.isOk() ? AuditLog.OK : status.getCode().name());
        }
    }

    private ClientName client() {
        ClientName connection = CallOrigin.of(this).client();
        if (caller instanceof Caller.User user) {
            return connection.withUser(user.name());
        }
        return CallOrigin.of(this).local() ? connection.withUser("(local)") : connection;
    }
}
