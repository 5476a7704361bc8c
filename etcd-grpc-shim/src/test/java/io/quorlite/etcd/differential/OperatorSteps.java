package io.quorlite.etcd.differential;

import com.google.protobuf.Message;
import io.quorlite.etcd.proto.rpc.AlarmRequest;
import io.quorlite.etcd.proto.rpc.AlarmRequest.AlarmAction;
import io.quorlite.etcd.proto.rpc.AlarmType;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.DowngradeRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.MemberAddRequest;
import io.quorlite.etcd.proto.rpc.MemberPromoteRequest;
import io.quorlite.etcd.proto.rpc.MemberRemoveRequest;
import io.quorlite.etcd.proto.rpc.MemberUpdateRequest;
import io.quorlite.etcd.proto.rpc.MoveLeaderRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates operator steps: raises an alarm for some member id, sends client and operator requests, and clears the
 * alarm. It omits nested transactions, because etcd does not count their puts against the quota.
 */
final class OperatorSteps {
    private static final long NOBODY = 5;
    private static final int CALLS = 6;

    private final Random random;

    OperatorSteps(Random random) {
        this.random = random;
    }

    List<Step> steps() {
        AlarmType type = random.nextBoolean() ? AlarmType.NOSPACE : AlarmType.CORRUPT;
        long member = random.nextBoolean() ? 0 : 7;
        List<Message> calls = new ArrayList<>();
        calls.add(alarm(AlarmAction.ACTIVATE, member, type));
        for (int i = 0; i < CALLS; i++) {
            calls.add(call());
        }
        calls.add(alarm(AlarmAction.DEACTIVATE, member, AlarmType.NONE));
        calls.add(alarm(AlarmAction.DEACTIVATE, member, type));
        calls.add(alarm(AlarmAction.DEACTIVATE, member, type));
        calls.add(put());
        return calls.stream().<Step>map(call -> new Step.Call(revision -> call)).toList();
    }

    private Message call() {
        return switch (random.nextInt(16)) {
            case 0 -> put();
            case 1 -> delete();
            case 2 ->
                TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete()))
                        .addFailure(
                                random.nextBoolean()
                                        ? RequestOp.newBuilder().setRequestPut(put())
                                        : RequestOp.newBuilder().setRequestDeleteRange(delete()))
                        .build();
            case 3 -> RangeRequest.newBuilder().setKey(Steps.key("a")).build();
            case 4 -> LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build();
            case 5 -> LeaseRevokeRequest.newBuilder().setID(1).build();
            case 6 -> alarm(AlarmAction.GET, 0, AlarmType.forNumber(random.nextInt(3)));
            case 7 -> alarm(AlarmAction.ACTIVATE, 0, AlarmType.NONE);
            case 8 -> MoveLeaderRequest.newBuilder().setTargetID(NOBODY).build();
            case 9 ->
                DowngradeRequest.newBuilder()
                        .setVersion(List.of("", "4", "3.8.0", "2.0").get(random.nextInt(4)))
                        .setActionValue(random.nextInt(2))
                        .build();
            case 10 ->
                MemberAddRequest.newBuilder()
                        .addPeerURLs(List.of("", "n2:2380", "http://n2").get(random.nextInt(3)))
                        .build();
            case 11 -> MemberRemoveRequest.newBuilder().setID(NOBODY).build();
            case 12 -> MemberPromoteRequest.newBuilder().setID(NOBODY).build();
            case 13 ->
                MemberUpdateRequest.newBuilder()
                        .setID(NOBODY)
                        .addPeerURLs("http://n2:2380")
                        .build();
            default -> put();
        };
    }

    private PutRequest put() {
        return PutRequest.newBuilder()
                .setKey(Steps.key("a"))
                .setPrevKv(random.nextBoolean())
                .build();
    }

    private static DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder().setKey(Steps.key("a")).build();
    }

    private static AlarmRequest alarm(AlarmAction action, long member, AlarmType type) {
        return AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(member)
                .setAlarm(type)
                .build();
    }
}
