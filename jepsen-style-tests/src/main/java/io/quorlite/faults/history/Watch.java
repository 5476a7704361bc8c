package io.quorlite.faults.history;

import java.util.List;

/** One watch and all messages that it received, in order. Immutable. */
public record Watch(int id, String node, WatchSpec spec, int openedIndex, List<Message> messages) {
    public Watch {
        messages = List.copyOf(messages);
    }

    /** A watch message and its line index in the history. */
    public record Message(int index, HistoryLine.WatchHeard heard) {
        public boolean is(HistoryLine.WatchHeard.Kind kind) {
            return heard.kind() == kind;
        }

        public List<RecordedEvent> events() {
            return heard.events();
        }

        /** Returns the revision of the first event in this watch message. */
        public long firstRevision() {
            return events().get(0).revision();
        }

        /** Returns the revision of the last event. */
        public long lastRevision() {
            return events().get(events().size() - 1).revision();
        }
    }

    /** Returns all events that the watch received, in order. */
    public List<RecordedEvent> events() {
        return messages.stream().flatMap(message -> message.events().stream()).toList();
    }

    /** Returns whether the watch was still open when the run ended. */
    public boolean isOpen() {
        return messages.stream().noneMatch(message -> message.heard().isEnd());
    }

    @Override
    public String toString() {
        return "watch " + id + " at " + node + " of " + spec.range() + " from " + spec.startRevision();
    }
}
