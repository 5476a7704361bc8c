package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.server.internal.hrana.HranaRequest.Progress;
import io.quorlite.server.internal.hrana.HranaRequest.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one batch on a follower, with few round trips to the leader. A <em>group</em> is a series of steps
 * within a transaction that would all run if none of them failed. A group is forwarded as one SQL string. If that
 * string fails, it is rolled back, and its steps run one by one, which shows the step that fails. A commit is never
 * part of a group, because it must not happen if a result cannot be delivered. Not thread-safe.
 */
final class StepGroups {
    static final int STEPS_MAX = 1_000;
    private static final long BYTES_MAX = 512 << 10;

    private final HranaSession session;
    private final List<Step> steps;
    private final Progress progress;
    private final Queue<Result> ahead =
            new ArrayDeque<>(); // results of a group's steps, not yet requested by the caller
    private int nextUnplanned;

    StepGroups(HranaSession session, List<Step> steps, Progress progress) {
        this.session = session;
        this.steps = steps;
        this.progress = progress;
    }

    /**
     * Returns the result of the batch step at {@code index} if that step ran in a group with other steps, or null if
     * the caller must run the step alone. The step's condition must hold.
     */
    @Nullable Result resultOf(int index) throws HranaException {
        if (index >= nextUnplanned) {
            runGroup(index);
        }
        return ahead.poll();
    }

    /**
     * Handles the failure of the current batch step. Aborts the transaction if later steps have already run on the
     * assumption that the current step succeeds.
     */
    void stepFailed(HranaException reason) {
        if (!ahead.isEmpty()) {
            for (Result result : ahead) {
                if (result.rows() != null) {
                    session.discard(result.rows().first());
                }
            }
            ahead.clear();
            session.abort(reason);
        }
    }

    private void runGroup(int first) throws HranaException {
        List<SqlText> texts = new ArrayList<>();
        List<@Nullable Object> arguments = new ArrayList<>();
        BitSet succeeded = (BitSet) progress.succeeded().clone();
        Progress assumed = new Progress(succeeded, progress.failed(), () -> false);
        long bytes = 0;
        for (nextUnplanned = first; nextUnplanned < steps.size() && texts.size() < STEPS_MAX; nextUnplanned++) {
            Step step = steps.get(nextUnplanned);
            if (!texts.isEmpty() && !step.condition().test(assumed)) {
                continue;
            }
            SqlText text;
            @Nullable Object[] values;
            try {
                text = session.statement(step.statement().sql());
                values = SqlParameters.bind(text, step.statement());
                bytes += text.sql().length() + HranaCall.heapBytes(values);
                // A group's arguments are sent as one list, which the session divides among the statements. A step with
                // the wrong number of arguments would shift the arguments of later steps.
                if (bytes > BYTES_MAX
                        || !fits(text, texts.isEmpty())
                        || values.length != SqlParameters.names(text.sql()).size()) {
                    break;
                }
            } catch (HranaException invalid) {
                break; // the error is reported later, when this step runs alone
            }
            texts.add(text);
            arguments.addAll(Arrays.asList(values));
            succeeded.set(nextUnplanned);
        }
        if (texts.size() > 1) {
            String sql = texts.stream().map(SqlText::sql).collect(Collectors.joining(";\n"));
            if (SqlText.split(sql).equals(texts)) { // an unterminated literal would swallow the next statement
                ahead.addAll(session.tryExecute(sql, arguments.toArray()));
            }
        }
    }

    private boolean fits(SqlText text, boolean first) {
        if (first && !session.inWriteTransaction()) {
            return session.wouldBeginWriteTransaction(text);
        }
        // Do not group statements that call last_insert_rowid() or changes(). A rollback does not restore those values,
        // so rerunning the steps of a failed group could give different results.
        return (text.changesRows() || text.verb().equals("SELECT")) && !text.asksForRowid() && !text.asksForChanges();
    }
}
