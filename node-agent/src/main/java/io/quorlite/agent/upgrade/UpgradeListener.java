package io.quorlite.agent.upgrade;

/** A listener for the progress of an upgrade or rollback. */
public interface UpgradeListener {
    /** Reports a completed step. */
    default void done(String label, String text) {
        done(label, label, text);
    }

    /**
     * Reports a completed step whose label differs from its name in machine-readable output.
     *
     * @param phase the value of the {@code phase} field, on which scripts may depend
     */
    void done(String phase, String label, String text);

    /** Reports what the upgrade is doing or waiting for. May be called repeatedly with the same text. */
    void inProgress(String text);
}
