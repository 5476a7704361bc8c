package io.quorlite.members;

import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.Replication;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members at once whether they can load a backup, by records of the cluster. One of a version that could not
 * does not know the question, and its silence says so: nothing that it would not understand may come into the log.
 * Thread-safe.
 */
public final class RollCall {
    private static final String CALL = "restore/call";
    private static final String ANSWER = "restore/answer/";

    private final Replication replication;
    private final ClusterRecords records;
    private final Function<Question, String> obstacle;
    private final Executor executor;
    private volatile String answered = ""; // the call, so that each is answered once

    /**
     * What is asked.
     *
     * @param number another one for each call
     * @param bytes how long the backup is
     * @param schema the version of its tables
     * @param indexBytes the heap that its key index takes; 0 if release 0.2 asks, which also ignores this number
     */
    public record Question(long number, long bytes, long schema, long indexBytes) {
        private String text() {
            return number + " " + bytes + " " + schema + " " + indexBytes;
        }

        private static Question of(String text) {
            String[] parts = text.split(" ");
            return new Question(
                    Long.parseLong(parts[0]),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    parts.length > 3 ? Long.parseLong(parts[3]) : 0);
        }
    }

    /**
     * @param obstacle what keeps this member from loading such a backup; empty for nothing
     * @param executor answers, as records must not be changed by who is told of them
     */
    public RollCall(
            Replication replication, ClusterRecords records, Function<Question, String> obstacle, Executor executor) {
        this.replication = replication;
        this.records = records;
        this.obstacle = obstacle;
        this.executor = executor;
    }

    /** Calls all members. Completes when the call is in the log. */
    public CompletableFuture<Void> call(Question question) {
        return change(Bytes.utf8(question.text()));
    }

    /** Whether this is still what members are asked: another one may have called since, and they answer that. */
    public boolean isAsked(Question question) {
        return records.get(CALL).map(RollCall::text).orElse("").equals(question.text());
    }

    /** Leaves nothing of a call and its answers. */
    public CompletableFuture<Void> end() {
        return change(null);
    }

    private CompletableFuture<Void> change(@Nullable Bytes call) {
        List<SystemTxn.Change> changes = new ArrayList<>();
        for (Member member : replication.members()) {
            changes.add(new SystemTxn.Change(nameOf(member.id()), null));
        }
        changes.add(new SystemTxn.Change(CALL, call));
        return records.commit(new SystemTxn(List.of(), changes)).thenApply(done -> null);
    }

    /** What members have answered, by id; empty for one that can. */
    public Map<Long, String> answers(Question question) {
        String start = question.number() + " ";
        Map<Long, String> answers = new TreeMap<>();
        for (Member member : replication.members()) {
            String answer = records.get(nameOf(member.id())).map(RollCall::text).orElse("");
            if (answer.startsWith(start)) {
                answers.put(member.id(), answer.substring(start.length()));
            }
        }
        return answers;
    }

    /** Records changed: answers where there is a new call. */
    public void changed() {
        SystemRecord call = records.get(CALL).orElse(null);
        if (call != null && !text(call).equals(answered)) {
            answered = text(call);
            executor.execute(() -> answer(call));
        }
    }

    private void answer(SystemRecord call) {
        Question question = Question.of(text(call));
        String text = question.number() + " " + obstacle.apply(question);
        SystemTxn.Condition stillAsked = new SystemTxn.Condition(CALL, call.version());
        SystemTxn.Change answer =
                new SystemTxn.Change(nameOf(replication.status().memberId()), Bytes.utf8(text));
        var unused = records.commit(new SystemTxn(List.of(stillAsked), List.of(answer))); // silence says enough
    }

    private static String nameOf(long memberId) {
        return ANSWER + MemberRecords.hex(memberId);
    }

    private static String text(SystemRecord systemRecord) {
        return new String(systemRecord.value().unsafeArray(), StandardCharsets.UTF_8);
    }
}
