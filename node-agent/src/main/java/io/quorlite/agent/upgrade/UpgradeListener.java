package io.quorlite.agent.upgrade;

/** A listener for the progress of an upgrade or rollback. */
public interface UpgradeListener {
    /** Reports a completed step. */
    void done(String label, String text);

    /** Reports what the upgrade is doing or waiting for. May be called repeatedly with the same text. */
    void inProgress(String text);
}
