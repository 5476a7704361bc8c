package io.quorlite.etcd.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorlite.etcd.proto.rpc.AlarmMember;
import io.quorlite.etcd.proto.rpc.AlarmResponse;
import io.quorlite.etcd.proto.rpc.HashKVResponse;
import io.quorlite.etcd.proto.rpc.LeaseLeasesResponse;
import io.quorlite.etcd.proto.rpc.LeaseStatus;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveResponse;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import java.util.Comparator;

/**
 * Normalizes responses by removing values that differ between any two servers, such as ids, terms and remaining TTLs.
 */
final class Normalizer {
    private Normalizer() {}

    static String text(Message answer) {
        return TextFormat.printer().printToString(normal(answer.toBuilder()));
    }

    private static Message normal(Message.Builder answer) {
        if (answer instanceof LeaseTimeToLiveResponse.Builder timeToLive) {
            if (timeToLive.getTTL() > 0) {
                timeToLive.setTTL(timeToLive.getGrantedTTL()); // the remaining TTL depends on timing
            }
            // etcd keeps a lease's keys in a Go map, whose order is random.
            var sorted = timeToLive.getKeysList().stream()
                    .sorted(ByteString.unsignedLexicographicalComparator())
                    .toList();
            timeToLive.clearKeys().addAllKeys(sorted);
        }
        if (answer instanceof LeaseLeasesResponse.Builder leases) {
            // etcd lists leases by expiry, so the order of leases granted together is arbitrary.
            var sorted = leases.getLeasesList().stream()
                    .sorted(Comparator.comparingLong(LeaseStatus::getID))
                    .toList();
            leases.clearLeases().addAllLeases(sorted);
        }
        if (answer instanceof AlarmResponse.Builder alarms) {
            // etcd keeps alarms in Go maps, whose order is random.
            var sorted = alarms.getAlarmsList().stream()
                    .sorted(Comparator.comparing(AlarmMember::getAlarm).thenComparing(AlarmMember::getMemberID))
                    .toList();
            alarms.clearAlarms().addAllAlarms(sorted);
        }
        if (answer instanceof HashKVResponse.Builder hash) {
            // The algorithms differ. At the compacted revision, etcd may return the hash that its compaction computed,
            // with
            // the previous compacted revision. Only etcd 3.6 reports the hashed revision.
            hash.clearHash().clearCompactRevision().clearHashRevision();
        }
        var header = answer.getDescriptorForType().findFieldByName("header");
        if (header != null && answer.hasField(header)) {
            ResponseHeader kept = (ResponseHeader) answer.getField(header);
            answer.setField(
                    header,
                    kept.toBuilder()
                            .clearClusterId()
                            .clearMemberId()
                            .clearRaftTerm()
                            .build());
        }
        return answer.build();
    }
}
