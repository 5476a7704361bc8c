package io.quorlite.node.internal.support.progress;

/**
 * A listener for the steps of a long operation. Scripts may depend on a step's {@code phase}, but not on its label or
 * text.
 */
public interface ProgressListener {
    /** Reports a completed step whose phase is also its label. */
    default void done(String label, String text) {
        done(label, label, text);
    }

    /** Reports a completed step. */
    void done(String phase, String label, String text);

    /** Reports a step in progress that has no measurable amount of work. May be called repeatedly. */
    default void inProgress(String phase, String text) {
        inProgress(phase, text, 0, 0);
    }

    /** Reports how much of a step is complete. May be called repeatedly. */
    void inProgress(String phase, String text, long done, long total);

    /** Reports how many bytes of a transfer are complete. May be called repeatedly. */
    default void transferring(String phase, String label, long bytes, long totalBytes) {
        inProgress(phase, label, bytes, totalBytes);
    }

    /** Reports a sentence that is no step. Machine-readable output omits it. */
    default void say(String text) {}

    /** Withdraws the report of a step in progress, without completing the step. */
    default void endLine() {}
}
