package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.MemberBelongings;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.members.ClusterRecords;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The disk space that the voters have left for SQL databases. A follower cannot reject a committed entry, so the leader
 * must know that space beforehand. Only a voter with little space publishes a system record. Thread-safe.
 */
public final class VoterSpace implements MemberBelongings {
    private static final String PREFIX = "sql-space/";
    private static final int REPORT_BYTES = 3 * Long.BYTES;

    /** A voter publishes again after its space has changed by this fraction, and at least by the next constant. */
    private static final int CHANGE_SHARE = 16;

    private static final long CHANGE_BYTES_MIN = 256 << 10;

    /** The time after which an unreachable voter's report is ignored, so that its failure does not stop the others. */
    private static final long UNREACHABLE_MILLIS = 30_000;

    /**
     * A voter's space.
     *
     * @param growthBytes the free space for writes that add data
     * @param cleanupBytes the free space for deletions
     * @param sqlBytes the total size of the voter's SQL databases at the time of the measurement
     */
    public record Report(long growthBytes, long cleanupBytes, long sqlBytes) {
        boolean isCloseTo(Report other) {
            long tolerance = Math.max(CHANGE_BYTES_MIN, growthBytes / CHANGE_SHARE);
            return Math.abs(growthBytes - other.growthBytes) < tolerance
                    && Math.abs(sqlBytes - other.sqlBytes) < tolerance
                    && Math.abs(cleanupBytes - other.cleanupBytes)
                            < Math.max(CHANGE_BYTES_MIN, cleanupBytes / CHANGE_SHARE);
        }

        Bytes encode() {
            return Bytes.wrap(ByteBuffer.allocate(REPORT_BYTES)
                    .putLong(growthBytes)
                    .putLong(cleanupBytes)
                    .putLong(sqlBytes)
                    .array());
        }
    }

    /** A report, and the name of its voter. */
    public record Reported(String name, Report report) {}

    private final Replication replication;
    private final ClusterRecords records;
    private final AtomicBoolean publishing = new AtomicBoolean();
    private volatile List<Reported> others = List.of();

    public VoterSpace(Replication replication, ClusterRecords records) {
        this.replication = replication;
        this.records = records;
    }

    /**
     * Returns the reports of the other reachable voters, as of the last call of {@link #publish}. Returns none unless
     * this member is the leader, because no other member knows which voters are reachable.
     */
    public List<Reported> others() {
        List<Reported> known = others;
        return known.isEmpty() || replication.isLeader() ? known : List.of();
    }

    /**
     * Publishes this member's space if it has changed, and reads the reports of the others. Call it periodically.
     *
     * @param own null if this member's disk does not limit SQL databases
     */
    public void publish(@Nullable Report own) {
        long self = replication.status().memberId();
        List<Member> members = replication.members();
        List<Reported> found = new ArrayList<>();
        boolean votes = false;
        for (Member member : members) {
            votes |= member.id() == self && !member.learner();
            Report report = member.id() == self || member.learner() ? null : read(member.id());
            if (report != null && !isUnreachable(member.id())) {
                found.add(new Reported(member.name(), report));
            }
        }
        others = List.copyOf(found);

        Report due = votes && members.size() > 1 ? own : null;
        Report known = read(self);
        boolean current = due == null ? known == null : known != null && due.isCloseTo(known);
        if (!current && publishing.compareAndSet(false, true)) {
            SystemTxn.Change change = new SystemTxn.Change(name(self), due == null ? null : due.encode());
            var unused = records.commit(new SystemTxn(List.of(), List.of(change)))
                    .whenComplete((done, failure) -> publishing.set(false)); // the next call retries after a failure
        }
    }

    private boolean isUnreachable(long memberId) {
        return replication.progress().stream()
                .anyMatch(each -> each.memberId() == memberId && each.silentMillis() > UNREACHABLE_MILLIS);
    }

    private @Nullable Report read(long memberId) {
        return records.get(name(memberId))
                .map(record -> ByteBuffer.wrap(record.value().unsafeArray()))
                .filter(in -> in.remaining() >= REPORT_BYTES)
                .map(in -> new Report(in.getLong(), in.getLong(), in.getLong()))
                .orElse(null);
    }

    @Override
    public List<SystemTxn.Change> leftOf(Set<Long> formerMembers) {
        return formerMembers.stream()
                .filter(id -> read(id) != null)
                .map(id -> new SystemTxn.Change(name(id), null))
                .toList();
    }

    private static String name(long memberId) {
        return PREFIX + MemberRecords.hex(memberId);
    }
}
