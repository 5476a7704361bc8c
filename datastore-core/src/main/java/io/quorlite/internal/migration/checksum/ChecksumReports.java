package io.quorlite.internal.migration.checksum;

import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The checksums that the members have reported for an SQL database that release 0.5 or earlier restored. Each report is
 * a system record {@code restore/checksum/DATABASE/MEMBER} with the checksum; all three numbers are in hex. The value
 * is empty if the member has its file from another member. A report never changes, and outlives its member.
 *
 * @param members the ids of the members that have reported
 * @param votes the number of reports of each checksum
 */
public record ChecksumReports(SortedSet<Long> members, SortedMap<Long, Integer> votes) {
    public static final String PREFIX = "restore/checksum/";

    /** Returns the prefix of the names of a database's reports. */
    public static String prefixOf(long database) {
        return PREFIX + Long.toHexString(database) + "/";
    }

    public static long databaseOf(SystemRecord report) {
        return Long.parseUnsignedLong(
                report.name(), PREFIX.length(), report.name().lastIndexOf('/'), 16);
    }

    /** Returns the transaction that stores a member's first report. A null checksum abstains. */
    public static SystemTxn report(long database, long member, @Nullable Long checksum) {
        String name = prefixOf(database) + Long.toHexString(member);
        return new SystemTxn(
                List.of(new SystemTxn.Condition(name, 0)),
                List.of(new SystemTxn.Change(name, checksum == null ? Bytes.EMPTY : encode(checksum))));
    }

    /** Returns the value of a report. */
    public static Bytes encode(long checksum) {
        return Bytes.utf8(Long.toHexString(checksum));
    }

    /** Decodes the reports of one database. */
    public static ChecksumReports decode(List<SystemRecord> reports) {
        SortedSet<Long> members = new TreeSet<>();
        SortedMap<Long, Integer> votes = new TreeMap<>();
        for (SystemRecord report : reports) {
            members.add(
                    Long.parseUnsignedLong(report.name().substring(report.name().lastIndexOf('/') + 1), 16));
            if (!report.value().isEmpty()) {
                votes.merge(
                        Long.parseUnsignedLong(new String(report.value().unsafeArray(), StandardCharsets.US_ASCII), 16),
                        1,
                        Integer::sum);
            }
        }
        return new ChecksumReports(members, votes);
    }

    /** Returns the highest number of votes for one checksum. */
    public int mostVotes() {
        return votes.values().stream().max(Integer::compare).orElse(0);
    }

    /** Returns the checksum that has more votes than any other, or null if there is none. */
    public @Nullable Long leading() {
        int most = mostVotes();
        List<Long> first = votes.entrySet().stream()
                .filter(each -> each.getValue() == most)
                .map(Map.Entry::getKey)
                .toList();
        return first.size() == 1 ? first.get(0) : null;
    }

    /**
     * Returns the checksum that has won the vote, or null if none has. While reports are missing, a checksum needs as
     * many votes as a quorum has members, and at least two.
     *
     * @param complete whether no further report is awaited
     */
    public @Nullable Long winner(long voters, boolean complete) {
        return complete || mostVotes() >= Math.max(2, voters / 2 + 1) ? leading() : null;
    }
}
