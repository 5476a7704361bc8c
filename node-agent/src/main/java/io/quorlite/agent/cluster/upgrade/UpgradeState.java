package io.quorlite.agent.cluster.upgrade;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/**
 * The state of one node's upgrade or rollback, written to disk before each step so that it can be resumed. Immutable.
 *
 * @param goesBack whether this is a rollback requested by an operator
 * @param failure why the switch to {@code to} failed, so that the node returns to {@code from}; null if it has not
 *     failed
 */
public record UpgradeState(
        Step step,
        boolean goesBack,
        NodeBinary from,
        NodeBinary to,
        @Nullable Failure failure) {
    /** The step of an upgrade or rollback that is in progress, or its final outcome. */
    public enum Step {
        /**
         * The first step: the node's current version is being stopped and, in an upgrade, its database is being copied.
         */
        LEAVING,
        /** The second step: the node is being started with the target version. */
        ARRIVING,
        DONE,
        /**
         * The switch to the target version has failed, and the node is being restarted with the version that it ran
         * before.
         */
        RETURNING,
        TAKEN_BACK
    }

    /**
     * The stored form of the error that made an upgrade or rollback fail. After such an error, the node returns to its
     * previous version.
     */
    public record Failure(ErrorKind exitCode, String code, String message, String hint) {
        static Failure of(AgentException error) {
            return new Failure(
                    error.kind(),
                    error.code(),
                    String.valueOf(error.getMessage()),
                    error.hint().text());
        }
    }

    static UpgradeState to(NodeBinary from, NodeBinary to) {
        return new UpgradeState(Step.LEAVING, false, from, to, null);
    }

    /** Returns the initial state of a rollback that undoes this completed upgrade. */
    UpgradeState rollback() {
        return new UpgradeState(Step.LEAVING, true, to, from, null);
    }

    /**
     * Returns a copy with another target binary, because an operator may retry an interrupted upgrade with a fixed
     * build.
     */
    UpgradeState withTarget(NodeBinary other) {
        return new UpgradeState(step, goesBack, from, other, failure);
    }

    UpgradeState at(Step next) {
        return new UpgradeState(next, goesBack, from, to, failure);
    }

    /**
     * Returns the binary that the node should end up running: the target, or the previous binary if the switch has
     * failed and is being reverted.
     */
    NodeBinary wanted() {
        return step == Step.RETURNING ? from : to;
    }

    /**
     * Returns this state reset to the upgrade's first step, if the upgrade was interrupted while starting the target
     * version; otherwise returns this state. Use it to resume if the node has served clients since the interruption,
     * because the database copy that the first step saved is then stale.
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
