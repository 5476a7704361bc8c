package io.quorlite.jdbc.session.internal.remote;

/**
 * The link between the polls of a {@link SessionHost} and a leadership transfer. A poll that follows the transfer would
 * reach the next leader, which does not know the call. The methods must not block.
 */
public interface PollGate {
    /** The gate of a server whose clients always reach that server. */
    PollGate OPEN = new PollGate() {
        @Override
        public boolean holdsPolls() {
            return false;
        }

        @Override
        public void pollExpected() {}
    };

    /** Returns whether an expired poll should wait longer for its call, because no further poll may arrive. */
    boolean holdsPolls();

    /** Reports that a reply is about to make its client poll again. */
    void pollExpected();
}
