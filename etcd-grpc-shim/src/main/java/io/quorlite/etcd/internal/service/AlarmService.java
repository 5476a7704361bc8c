package io.quorlite.etcd.internal.service;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.proto.rpc.AlarmMember;
import io.quorlite.etcd.proto.rpc.AlarmRequest;
import io.quorlite.etcd.proto.rpc.AlarmResponse;
import io.quorlite.etcd.proto.rpc.AlarmType;
import io.quorlite.members.Alarm;
import io.quorlite.server.internal.access.AccessTable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Alarm RPC of etcd's Maintenance service. As in etcd, every member reports the alarms of all members. An alarm
 * that a member detects about itself, such as a full disk, is cleared automatically when its cause is gone. A client's
 * request to clear such an alarm gets etcd's usual response, but the alarm is reported again while its cause persists.
 * This member's quota alarm is reported again only after the next rejected write, as in etcd. Thread-safe.
 */
final class AlarmService {
    /**
     * How long a request to list alarms waits to catch up with the leader. Shorter than the 5 s timeout of
     * {@code etcdctl}.
     */
    private static final int LEADER_SECONDS_MAX = 2;

    private final MemberStore store;
    private final AuthInterceptor authInterceptor;
    private final ProtoMapper mapper;

    AlarmService(MemberStore store, AuthInterceptor authInterceptor, ProtoMapper mapper) {
        this.store = store;
        this.authInterceptor = authInterceptor;
        this.mapper = mapper;
    }

    void handle(AlarmRequest request, StreamObserver<AlarmResponse> client) {
        switch (request.getAction()) {
            case GET -> StatusMapper.REPLIES.send(client, this::syncWithLeader, known -> reply(of(request.getAlarm())));
            case ACTIVATE -> StatusMapper.REPLIES.send(client, () -> raise(request), raised -> reply(raised));
            case DEACTIVATE -> StatusMapper.REPLIES.send(client, () -> clear(request), cleared -> reply(cleared));
            case UNRECOGNIZED -> client.onError(invalidArgument("action " + request.getActionValue()));
        }
    }

    /**
     * Tries to catch up with the leader, so that the alarms listed afterwards are current. If no leader responds in
     * time, the future still succeeds, and this member's possibly stale alarms are listed.
     */
    private CompletableFuture<?> syncWithLeader() {
        return store.system()
                .sync()
                .completeOnTimeout(null, LEADER_SECONDS_MAX, TimeUnit.SECONDS)
                .exceptionally(noLeader -> null);
    }

    private List<Alarm> of(AlarmType type) {
        return store.alarms().all().stream()
                .filter(alarm -> type == AlarmType.NONE || alarm.type() == type(type))
                .toList();
    }

    private CompletableFuture<List<Alarm>> raise(AlarmRequest request) {
        authInterceptor.require(AccessTable.CHANGE_ALARM);
        if (request.getAlarm() == AlarmType.UNRECOGNIZED) {
            throw invalidArgument("alarm " + request.getAlarmValue());
        }
        Alarm alarm = alarm(request);
        if (alarm == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        return store.alarms().raise(alarm).thenApply(raised -> {
            if (!raised) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("etcdserver: too many requests: too many alarms are raised")
                        .asRuntimeException();
            }
            return List.of(alarm);
        });
    }

    private CompletableFuture<List<Alarm>> clear(AlarmRequest request) {
        authInterceptor.require(AccessTable.CHANGE_ALARM);
        Alarm alarm = alarm(request);
        return alarm == null
                ? CompletableFuture.completedFuture(List.of())
                : store.alarms().clear(alarm).thenApply(known -> known ? List.of(alarm) : List.of());
    }

    /** Returns the alarm that the request names, or null if its type is NONE or unknown. */
    private static @Nullable Alarm alarm(AlarmRequest request) {
        Alarm.Type type = type(request.getAlarm());
        return type == null ? null : new Alarm(request.getMemberID(), type);
    }

    private static Alarm.@Nullable Type type(AlarmType type) {
        return switch (type) {
            case NOSPACE -> Alarm.Type.NOSPACE;
            case CORRUPT -> Alarm.Type.CORRUPT;
            case NONE, UNRECOGNIZED -> null;
        };
    }

    private static RuntimeException invalidArgument(String what) {
        return Status.INVALID_ARGUMENT.withDescription("unknown " + what).asRuntimeException();
    }

    private AlarmResponse reply(List<Alarm> alarms) {
        return AlarmResponse.newBuilder()
                .setHeader(mapper.header(store.revision()))
                .addAllAlarms(alarms.stream().map(AlarmService::member).toList())
                .build();
    }

    private static AlarmMember member(Alarm alarm) {
        return AlarmMember.newBuilder()
                .setMemberID(alarm.memberId())
                .setAlarm(AlarmType.valueOf(alarm.type().name()))
                .build();
    }

    /** Returns the alarms as text, in the format of etcd's status response. */
    List<String> descriptions() {
        return store.alarms().all().stream()
                .map(alarm -> (alarm.memberId() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.memberId()) + " ")
                        + "alarm:" + alarm.type() + " ")
                .toList();
    }
}
