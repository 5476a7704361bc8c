package io.quorlite.agent.upgrade;

import io.quorlite.agent.refusal.AgentException;
import io.quorlite.agent.refusal.ExitCode;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of an upgrade or rollback of one node, written to disk before each step. Immutable.
 *
 * @param goesBack whether this is a rollback requested by an operator
 * @param failure why the change was reverted; null if it has not failed
 */
public record UpgradeState(
        Step step,
        boolean goesBack,
        NodeBinary from,
        NodeBinary to,
        @Nullable Failure failure) {
    /** The step in progress, or the final outcome. */
    public enum Step {
        /** The old version is stopped and the database is copied. */
        LEAVING,
        /** The new version is started. */
        ARRIVING,
        DONE,
        /** After a failure, the new version is stopped and the old version is started again. */
        RETURNING,
        TAKEN_BACK
    }

    /** The stored form of the error that caused the change to be reverted. */
    public record Failure(ExitCode exitCode, String code, String message, String hint) {
        static Failure of(AgentException refusal) {
            return new Failure(
                    refusal.exitCode(), refusal.code(), String.valueOf(refusal.getMessage()), refusal.hint());
        }
    }

    static UpgradeState to(NodeBinary from, NodeBinary to) {
        return new UpgradeState(Step.LEAVING, false, from, to, null);
    }

    /** Returns the rollback of this completed change. */
    UpgradeState rollback() {
        return new UpgradeState(Step.LEAVING, true, to, from, null);
    }

    /** Returns a copy with another target program, because an operator may retry with a fixed build. */
    UpgradeState withTarget(NodeBinary other) {
        return new UpgradeState(step, goesBack, from, other, failure);
    }

    UpgradeState at(Step next) {
        return new UpgradeState(next, goesBack, from, to, failure);
    }

    /** Returns the program that the node should be running after the current step. */
    NodeBinary wanted() {
        return step == Step.RETURNING ? from : to;
    }

    /**
     * Returns the state to resume from if the node has served since the interruption. The database copy is then stale
     * and must be taken again.
     */
    UpgradeState restarted() {
        return step == Step.ARRIVING ? at(Step.LEAVING) : this;
    }

    UpgradeState failed(AgentException reason) {
        return new UpgradeState(Step.RETURNING, goesBack, from, to, Failure.of(reason));
    }

    public boolean isInProgress() {
        return step != Step.DONE && step != Step.TAKEN_BACK;
    }
}
