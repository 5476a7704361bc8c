package io.quorlite.agent.cluster.upgrade;

/** A listener for the progress of an upgrade or rollback. */
public interface UpgradeListener {
    /** Reports a completed step. */
    default void done(String label, String text) {
        done(label, label, text);
    }

    /**
     * Reports a completed step that has one name for display and another in machine-readable output.
     *
     * @param phase the step's name in the {@code phase} field of machine-readable output, on which scripts may depend
     * @param label the step's name for display
     */
    void done(String phase, String label, String text);

    /** Reports what the upgrade is doing or waiting for. May be called repeatedly with the same text. */
    void inProgress(String text);
}
