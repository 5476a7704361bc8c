package io.quorlite.internal.raft;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The log entries that this member has forwarded to a leader, and whose outcome it does not know yet. The leader does
 * not report success, so a forwarded proposal ends when this member applies an entry with the same bytes, or when its
 * request fails. {@link Proposals} limits their number and size. Thread-safe.
 */
final class ForwardedProposals {
    /** One forwarded entry. */
    final class Forwarded {
        private final byte[] entry;
        private volatile boolean ended;

        private Forwarded(byte[] entry) {
            this.entry = entry;
        }

        boolean hasEnded() {
            return ended;
        }

        /** Ends the proposal. Returns false if it has already ended. */
        boolean end() {
            synchronized (open) {
                if (!open.remove(this)) {
                    return false;
                }
                ended = true;
            }
            released.accept(entry.length);
            return true;
        }
    }

    private final List<Forwarded> open = new ArrayList<>(); // oldest first; guarded by itself
    private final IntConsumer released;

    /** @param released is called once for each proposal that ends, with the size of its entry in bytes */
    ForwardedProposals(IntConsumer released) {
        this.released = released;
    }

    Forwarded add(byte[] entry) {
        Forwarded forwarded = new Forwarded(entry);
        synchronized (open) {
            open.add(forwarded);
        }
        return forwarded;
    }

    /** Stops tracking the oldest forwarded proposal whose bytes equal the committed {@code entry}, if there is one. */
    void committed(byte[] entry) {
        Forwarded match = null;
        synchronized (open) {
            for (int i = 0; match == null && i < open.size(); i++) {
                if (Arrays.equals(open.get(i).entry, entry)) {
                    match = open.get(i);
                }
            }
        }
        if (match != null) {
            match.end();
        }
    }
}
