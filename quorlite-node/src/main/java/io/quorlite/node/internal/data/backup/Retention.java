package io.quorlite.node.internal.data.backup;

import io.quorlite.backup.Backup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** The retention policy: selects which of a cluster's old backups to delete. Pure. */
public final class Retention {
    /**
     * Orders backups from newest to oldest: by revision, and only then by creation time, because wall clocks may have
     * been wrong.
     */
    private static final Comparator<Stored> NEWEST_FIRST = Comparator.comparing(
                    Stored::backup, Comparator.comparingLong(Backup::revision).thenComparing(Backup::created))
            .reversed();

    private Retention() {}

    /**
     * The name of a backup and its metadata. A corrupt backup gets no {@code Stored} instance, so retention neither
     * counts nor deletes it.
     */
    public record Stored(String name, Backup backup) {}

    public static List<Stored> newestFirst(Collection<Stored> stored) {
        return stored.stream().sorted(NEWEST_FIRST).toList();
    }

    /**
     * Returns the backups to delete: all except the newest {@code keep}.
     *
     * @param stored the backups of one cluster
     * @param verified a fully verified backup; it is always retained and counts toward {@code keep}, however old it
     *     appears
     */
    public static List<Stored> surplus(Collection<Stored> stored, int keep, String verified) {
        List<Stored> others = new ArrayList<>(newestFirst(stored));
        others.removeIf(one -> one.name().equals(verified));
        return others.subList(Math.min(others.size(), Math.max(0, keep - 1)), others.size());
    }
}
