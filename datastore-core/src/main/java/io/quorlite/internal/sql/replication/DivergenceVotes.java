package io.quorlite.internal.sql.replication;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.integrity.ResultVote;
import io.quorlite.internal.integrity.ResultVote.Verdict;
import io.quorlite.internal.sql.common.ResultDifference;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.Replication;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the vote that decides which replica diverged if a member's result hash for an SQL commit group differs from the
 * leader's.
 * The vote is held in system records, so all members see the same state across leader changes. The records exist only
 * during a vote.
 *
 * <pre>
 * sql-differs/DATABASE/MEMBER        vote request: commit group, the leader's hash, the member's hash
 * sql-result/DATABASE/MEMBER/VOTER   vote: commit group, the voter's hash (0 if the voter has none)
 * </pre>
 *
 * <p>Used only by the timer thread, except for {@link #verdict}.
 */
public final class DivergenceVotes {
    private static final String REQUEST_PREFIX = "sql-differs/";
    private static final String VOTE_PREFIX = "sql-result/";

    /**
     * The number of polls for which a member keeps its request for a divergence vote after its own replica is usable
     * again. The request is a system record (replicated cluster metadata). The delay gives a leader that lost the vote
     * time to see the result.
     */
    private static final int SETTLED_POLLS = 30;

    private final Replication replication;
    private final SystemRecords records;
    private final SqlDatabases databases;
    // by vote request: the number of polls since the vote was decided
    private final TreeMap<String, Integer> settled = new TreeMap<>();

    /**
     * By database id, the sequence number of the last commit group (SQL transactions that share one log entry) for
     * which this member's result hash lost a vote.
     */
    private final Map<Long, Long> lostVotes = new HashMap<>();

    public DivergenceVotes(Replication replication, SystemRecords records, SqlDatabases databases) {
        this.replication = replication;
        this.records = records;
        this.databases = databases;
    }

    private record VoteRequest(
            String name, long database, long requester, long groupSequence, long leaderHash, long requesterHash) {
        static VoteRequest of(SystemRecord stored) {
            String[] name = stored.name().split("/");
            String[] value = text(stored).split(" ");
            return new VoteRequest(
                    stored.name(),
                    number(name[1]),
                    number(name[2]),
                    number(value[0]),
                    number(value[1]),
                    number(value[2]));
        }

        String voteRecordOf(long member) {
            return VOTE_PREFIX + name.substring(REQUEST_PREFIX.length()) + "/" + hex(member);
        }
    }

    private static String nameOf(long database, long requester) {
        return REQUEST_PREFIX + hex(database) + "/" + hex(requester);
    }

    /**
     * Advances the votes on diverged SQL databases: requests a vote if this member's result hash differs from the
     * leader's, votes on other members' requests, and deletes the system records (replicated cluster metadata) that
     * store finished votes. Does not block.
     */
    void poll() {
        long self = replication.status().memberId();
        for (long id : databases.needingSnapshots()) {
            SqlDatabase database = databases.get(id);
            ResultDifference difference = database == null ? null : database.difference();
            if (difference != null) {
                requestVote(nameOf(id, self), difference);
            }
        }
        lostVotes.keySet().removeIf(id -> databases.get(id) == null);
        for (SystemRecord each : records.list(REQUEST_PREFIX)) {
            VoteRequest request = VoteRequest.of(each);
            if (request.requester() == self) {
                deleteIfSettled(request);
            } else {
                vote(request, self);
            }
        }
    }

    private void requestVote(String name, ResultDifference difference) {
        String value = hex(difference.sequence()) + " " + hex(difference.expected()) + " " + hex(difference.own());
        if (!records.get(name).map(DivergenceVotes::text).orElse("").equals(value)) {
            write(List.of(new Change(name, Bytes.utf8(value))));
        }
    }

    private void vote(VoteRequest request, long self) {
        if (replication.members().stream().noneMatch(member -> member.id() == request.requester())) {
            delete(request); // the requesting member was removed
            return;
        }
        SqlDatabase database = databases.get(request.database());
        if (database == null) {
            return;
        }
        Long result = result(database, request);
        if (result == null) {
            return;
        }
        if (votes(request, self).isEmpty()) {
            String value = hex(request.groupSequence()) + " " + hex(result);
            write(List.of(new Change(request.voteRecordOf(self), Bytes.utf8(value))));
        }
        // The vote stays in the system records after this member has repaired its replica with a snapshot. Mark the
        // replica as diverged only once per vote.
        if (result == request.leaderHash()
                && !database.needsSnapshot()
                && !Long.valueOf(request.groupSequence()).equals(lostVotes.get(request.database()))
                && ResultVote.isOutvoted(request.leaderHash(), votes(request).values(), voters().size())) {
            lostVotes.put(request.database(), request.groupSequence());
            database.markDiverged(request.groupSequence());
        }
    }

    /**
     * Returns this member's vote: its result hash for the disputed commit group (SQL transactions that share one log
     * entry). Returns 0 if its replica is unusable, or null if it has not applied the group yet.
     */
    private static @Nullable Long result(SqlDatabase database, VoteRequest request) {
        ResultDifference difference = database.difference();
        if (difference != null && difference.sequence() == request.groupSequence()) {
            return difference.own();
        }
        if (database.needsSnapshot()) {
            return 0L;
        }
        return database.commitGroupCount() >= request.groupSequence() ? (Long) request.leaderHash() : null;
    }

    private void deleteIfSettled(VoteRequest request) {
        SqlDatabase database = databases.get(request.database());
        if (database != null && database.needsSnapshot()) {
            settled.remove(request.name());
        } else if (settled.merge(request.name(), 1, Integer::sum) > SETTLED_POLLS) {
            settled.remove(request.name());
            delete(request);
        }
    }

    private void delete(VoteRequest request) {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(request.name(), null));
        String votePrefix = VOTE_PREFIX + request.name().substring(REQUEST_PREFIX.length()) + "/";
        records.list(votePrefix).forEach(vote -> changes.add(new Change(vote.name(), null)));
        write(changes);
    }

    private void write(List<Change> changes) {
        var unused = records.commit(new SystemTxn(List.of(), changes)); // the next poll retries if this fails
    }

    /**
     * Returns the current result of the vote on whether this member or the leader has diverged, for the SQL database
     * with the given id. Callable from any thread.
     *
     * @param difference the mismatch between this member's result hash and the leader's
     */
    Verdict verdict(long id, ResultDifference difference) {
        long self = replication.status().memberId();
        Optional<VoteRequest> pendingRequest = records.get(nameOf(id, self))
                .map(VoteRequest::of)
                .filter(request -> request.groupSequence() == difference.sequence()
                        && request.requesterHash() == difference.own());
        if (pendingRequest.isEmpty()) {
            return Verdict.OPEN;
        }
        TreeMap<Long, Long> hashesByVoter = votes(pendingRequest.get());
        Set<Long> voters = voters();
        if (voters.contains(self)) {
            hashesByVoter.put(self, difference.own());
        }
        return ResultVote.of(difference.own(), difference.expected(), hashesByVoter.values(), voters.size());
    }

    /**
     * Returns the votes cast so far on a request: each voter's result hash, by member id. The requesting member's own
     * hash is included if that member is a voter.
     */
    private TreeMap<Long, Long> votes(VoteRequest request) {
        TreeMap<Long, Long> hashesByVoter = new TreeMap<>();
        for (long voter : voters()) {
            votes(request, voter).ifPresent(result -> hashesByVoter.put(voter, result));
        }
        if (voters().contains(request.requester())) {
            hashesByVoter.put(request.requester(), request.requesterHash());
        }
        return hashesByVoter;
    }

    private Optional<Long> votes(VoteRequest request, long member) {
        return records.get(request.voteRecordOf(member))
                .map(vote -> text(vote).split(" "))
                .filter(vote -> number(vote[0]) == request.groupSequence())
                .map(vote -> number(vote[1]));
    }

    private Set<Long> voters() {
        return replication.members().stream()
                .filter(member -> !member.learner())
                .map(Member::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String hex(long number) {
        return Long.toHexString(number);
    }

    private static long number(String hex) {
        return Long.parseUnsignedLong(hex, 16);
    }

    private static String text(SystemRecord stored) {
        return new String(stored.value().unsafeArray(), StandardCharsets.US_ASCII);
    }
}
