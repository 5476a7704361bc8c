package io.quorlite.agent.etcd.takeover;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One member's progress in a takeover. The member stores it and publishes it to its peers, as JSON. The names of the
 * components of this record, and of the records in it, are therefore a stored format.
 *
 * @param stamp the {@linkplain EtcdDirectory#stamp stamp} of the files that {@code summary} describes
 * @param plan the plan for which the member is prepared; null if there is none
 * @param started whether the member has stored its identity, and may have accepted writes since
 * @param retired whether etcd's files were {@linkplain RetiredFiles moved away}. Release 0.3 left them in place
 */
record TakeoverState(
        MemberSummary summary, String stamp, @Nullable TakeoverPlan plan, boolean started, boolean retired) {
    private static final Gson GSON = new Gson();

    /**
     * Parses a state.
     *
     * @throws IOException if the JSON is malformed or incomplete
     */
    static TakeoverState decode(byte[] json) throws IOException {
        try {
            TakeoverState state = GSON.fromJson(new String(json, StandardCharsets.UTF_8), TakeoverState.class);
            var unused = state.summary().fingerprint(); // throws if the JSON lacks a required field
            return state;
        } catch (RuntimeException e) {
            throw new IOException("the state of the takeover is malformed", e);
        }
    }

    byte[] encode() {
        return GSON.toJson(this).getBytes(StandardCharsets.UTF_8);
    }

    TakeoverState preparedFor(@Nullable TakeoverPlan next) {
        return new TakeoverState(summary, stamp, next, false, false);
    }

    TakeoverState asStarted() {
        return new TakeoverState(summary, stamp, plan, true, false);
    }

    TakeoverState asRetired() {
        return new TakeoverState(summary, stamp, plan, true, true);
    }
}
