package io.quorlite.agent.data.restore;

import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.node.internal.support.kubernetes.KubernetesLayout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Builds a {@link ChangeSummary} of limited size from any number of changed keys. Does no I/O. Not thread-safe. */
final class ChangeTally {
    static final int RESOURCES_MAX = 500;
    static final int OTHER_PREFIXES_MAX = 20;
    private static final int DELETED_KEYS_MAX = 20;
    private static final int NAME_CHARS_MAX = 200;
    private static final Name REMAINING = new Name("", "");

    private final KubernetesLayout layout;
    private final Map<Name, long[]> counts = new HashMap<>();
    private final List<String> deletedKeys = new ArrayList<>();
    private final List<String> deletedEvents = new ArrayList<>();
    private int resources;
    private int otherPrefixes;

    private record Name(String resource, String prefix) {}

    ChangeTally(KubernetesLayout layout) {
        this.layout = layout;
    }

    void add(Bytes key, ChangeSummary.Kind kind) {
        String text = KeyText.of(key);
        Name name = nameOf(text);
        long[] group = counts.computeIfAbsent(admitted(name), unused -> new long[3]);
        group[
                switch (kind) {
                    case CREATED -> 0;
                    case CHANGED -> 1;
                    case DELETED -> 2;
                }]++;
        List<String> examples = name.resource().equals("events") ? deletedEvents : deletedKeys;
        if (kind == ChangeSummary.Kind.DELETED && examples.size() < DELETED_KEYS_MAX) {
            examples.add(shortened(text));
        }
    }

    /** Cuts a key that is too long to display. */
    static String shortened(String key) {
        return key.length() <= NAME_CHARS_MAX ? key : key.substring(0, NAME_CHARS_MAX) + "...";
    }

    private Name nameOf(String key) {
        KubernetesLayout.Located located = layout.locate(key);
        Name name = located != null
                ? new Name(located.key().resource(), located.etcdPrefix())
                : new Name("", key.substring(0, key.indexOf('/', 1) + 1));
        return name.resource().length() + name.prefix().length() > NAME_CHARS_MAX ? REMAINING : name;
    }

    private Name admitted(Name name) {
        if (name.equals(REMAINING) || counts.containsKey(name)) {
            return name;
        }
        if (name.resource().isEmpty() ? otherPrefixes == OTHER_PREFIXES_MAX : resources == RESOURCES_MAX) {
            return REMAINING;
        }
        if (name.resource().isEmpty()) {
            otherPrefixes++;
        } else {
            resources++;
        }
        return name;
    }

    ChangeSummary summary(long untouched) {
        List<ChangeSummary.Group> groups = counts.entrySet().stream()
                .map(each -> new ChangeSummary.Group(
                        each.getKey().resource(),
                        each.getKey().prefix(),
                        each.getValue()[0],
                        each.getValue()[1],
                        each.getValue()[2]))
                .sorted(Comparator.comparing(
                                (ChangeSummary.Group group) -> group.resource().isEmpty())
                        .thenComparing(group -> group.prefix().isEmpty())
                        .thenComparing(ChangeSummary.Group::prefix)
                        .thenComparing(ChangeSummary.Group::resource))
                .toList();
        return new ChangeSummary(
                groups.stream().mapToLong(ChangeSummary.Group::created).sum(),
                groups.stream().mapToLong(ChangeSummary.Group::changed).sum(),
                groups.stream().mapToLong(ChangeSummary.Group::deleted).sum(),
                untouched,
                groups,
                Stream.concat(deletedKeys.stream(), deletedEvents.stream())
                        .limit(DELETED_KEYS_MAX)
                        .toList());
    }
}
