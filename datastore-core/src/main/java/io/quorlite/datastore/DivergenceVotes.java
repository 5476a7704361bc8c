package io.quorlite.datastore;

import io.quorlite.integrity.ResultVote;
import io.quorlite.integrity.ResultVote.Verdict;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.Replication;
import io.quorlite.sql.ResultDifference;
import io.quorlite.sql.SqlDatabase;
import io.quorlite.sql.SqlDatabases;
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
final class DivergenceVotes {
    private static final String REQUEST_PREFIX = "sql-differs/";
    private static final String VOTE_PREFIX = "sql-result/";

    /**
     * The number of polls for which a member keeps its vote request in the system records after its own replica is
     * usable again, so that a leader that lost the vote has time to see the result.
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

    DivergenceVotes(Replication replication, SystemRecords records, SqlDatabases databases) {
        this.replication = replication;
        this.records = records;
        this.databases = databases;
    }

    private record VoteRequest(String name, long database, long asker, long round, long leaders, long own) {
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

    private static String nameOf(long database, long asker) {
        return REQUEST_PREFIX + hex(database) + "/" + hex(asker);
    }

    /**
     * Advances the votes on diverged SQL databases: requests a vote if this member's result hash differs from the
     * leader's, votes on other members' requests, and deletes the system records of finished votes. Does not block.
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
            VoteRequest question = VoteRequest.of(each);
            if (question.asker() == self) {
                forget(question);
            } else {
                vote(question, self);
            }
        }
    }

    private void requestVote(String name, ResultDifference difference) {
        String value = hex(difference.sequence()) + " " + hex(difference.expected()) + " " + hex(difference.own());
        if (!records.get(name).map(DivergenceVotes::text).orElse("").equals(value)) {
            write(List.of(new Change(name, Bytes.utf8(value))));
        }
    }

    private void vote(VoteRequest question, long self) {
        if (replication.members().stream().noneMatch(member -> member.id() == question.asker())) {
            delete(question); // the requesting member was removed
            return;
        }
        SqlDatabase database = databases.get(question.database());
        if (database == null) {
            return;
        }
        Long result = result(database, question);
        if (result == null) {
            return;
        }
        if (votes(question, self).isEmpty()) {
            String value = hex(question.round()) + " " + hex(result);
            write(List.of(new Change(question.voteRecordOf(self), Bytes.utf8(value))));
        }
        // The vote stays in the system records after this member has repaired its replica with a snapshot. Mark the
        // replica as diverged only once per vote.
        if (result == question.leaders()
                && !database.needsSnapshot()
                && !Long.valueOf(question.round()).equals(lostVotes.get(question.database()))
                && ResultVote.isOutvoted(question.leaders(), votes(question).values(), voters().size())) {
            lostVotes.put(question.database(), question.round());
            database.markDiverged(question.round());
        }
    }

    /**
     * Returns this member's vote: its result hash for the disputed commit group (SQL transactions that share one log
     * entry). Returns 0 if its replica is unusable, or null if it has not applied the group yet.
     */
    private static @Nullable Long result(SqlDatabase database, VoteRequest question) {
        ResultDifference difference = database.difference();
        if (difference != null && difference.sequence() == question.round()) {
            return difference.own();
        }
        if (database.needsSnapshot()) {
            return 0L;
        }
        return database.commitGroupCount() >= question.round() ? (Long) question.leaders() : null;
    }

    private void forget(VoteRequest question) {
        SqlDatabase database = databases.get(question.database());
        if (database != null && database.needsSnapshot()) {
            settled.remove(question.name());
        } else if (settled.merge(question.name(), 1, Integer::sum) > SETTLED_POLLS) {
            settled.remove(question.name());
            delete(question);
        }
    }

    private void delete(VoteRequest question) {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(question.name(), null));
        String answers = VOTE_PREFIX + question.name().substring(REQUEST_PREFIX.length()) + "/";
        records.list(answers).forEach(answer -> changes.add(new Change(answer.name(), null)));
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
        Optional<VoteRequest> asked = records.get(nameOf(id, self))
                .map(VoteRequest::of)
                .filter(question -> question.round() == difference.sequence() && question.own() == difference.own());
        if (asked.isEmpty()) {
            return Verdict.OPEN;
        }
        TreeMap<Long, Long> told = votes(asked.get());
        Set<Long> voters = voters();
        if (voters.contains(self)) {
            told.put(self, difference.own());
        }
        return ResultVote.of(difference.own(), difference.expected(), told.values(), voters.size());
    }

    /**
     * Returns the votes cast so far on a request: each voter's result hash, by member id. The requesting member's own
     * hash is included if that member is a voter.
     */
    private TreeMap<Long, Long> votes(VoteRequest question) {
        TreeMap<Long, Long> told = new TreeMap<>();
        for (long voter : voters()) {
            votes(question, voter).ifPresent(result -> told.put(voter, result));
        }
        if (voters().contains(question.asker())) {
            told.put(question.asker(), question.own());
        }
        return told;
    }

    private Optional<Long> votes(VoteRequest question, long member) {
        return records.get(question.voteRecordOf(member))
                .map(answer -> text(answer).split(" "))
                .filter(answer -> number(answer[0]) == question.round())
                .map(answer -> number(answer[1]));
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
