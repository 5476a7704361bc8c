package io.quorlite.agent.data.migration;

import java.util.ArrayList;
import java.util.List;

/** A count of keys together with the names of the first ten, for messages. Not thread-safe. */
public final class KeySample {
    private static final int NAMES_MAX = 10;

    private final List<String> first = new ArrayList<>();
    private long count;

    void add(String name) {
        count++;
        if (first.size() < NAMES_MAX) {
            first.add(name);
        }
    }

    public long count() {
        return count;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    @Override
    public String toString() {
        return String.join(", ", first) + (count > first.size() ? ", …" : "");
    }
}
