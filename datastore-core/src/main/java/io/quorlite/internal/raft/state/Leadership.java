package io.quorlite.internal.raft.state;

/**
 * This member's view of the current leader and term. Written by the apply thread, in log order, except for
 * {@link #resign}; read by any thread.
 */
public final class Leadership {
    /**
     * A consistent view of the leader and term.
     *
     * @param leaderId the leader's ID; 0 if there is none
     * @param leading whether this member is the leader and accepts proposals
     * @param ready whether this leader has applied its first entry of the term, so that it may serve reads
     */
    public record View(long leaderId, long term, boolean leading, boolean ready) {}

    /** Called on the apply thread after each change of leader or term. Must not block. */
    public interface Listener {
        void leadershipChanged(View view);
    }

    private static final View NONE = new View(0, 0, false, false);

    private final Listener listener;
    private volatile View view = NONE;
    private volatile long resignedTerm;

    public Leadership(Listener listener) {
        this.listener = listener;
    }

    public View view() {
        View now = view;
        return now.leading() && now.term() <= resignedTerm ? new View(0, now.term(), false, false) : now;
    }

    /**
     * Gives up the leadership of {@code term} at once, without waiting for SOFAJRaft or the apply thread, which may be
     * blocked. The listener is called later, when SOFAJRaft steps down.
     */
    public void resign(long term) {
        resignedTerm = Math.max(resignedTerm, term);
    }

    /** Returns the last term whose leadership this member gave up with {@link #resign}, or 0. */
    public long resignedTerm() {
        return resignedTerm;
    }

    /**
     * Returns whether this member became the leader and applied its first entry of the term, even if it has since
     * resigned.
     */
    public boolean wasReady() {
        return view.ready();
    }

    public void leading(long selfId, long term) {
        set(new View(selfId, term, true, false));
    }

    public void ready() {
        View now = view;
        // leader and term are unchanged, so the listener is not called
        view = new View(now.leaderId(), now.term(), true, true);
    }

    public void following(long leaderId, long term) {
        set(new View(leaderId, term, false, false));
    }

    public void leaderless() {
        set(new View(0, view.term(), false, false));
    }

    private void set(View next) {
        view = next;
        listener.leadershipChanged(next);
    }
}
