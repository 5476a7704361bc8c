package io.quorlite.members;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A release version without the patch number, such as {@code 0.7}. All patch versions of a release are fully
 * compatible. Members of adjacent releases can work together; see {@link ClusterVersion}.
 */
public record Release(int major, int minor) implements Comparable<Release> {
    /** This binary's release. It must match the version in the poms. */
    public static final Release THIS = new Release(0, 7);

    /**
     * The oldest release that can run in one cluster with this one. A cluster with a lower version, or with none,
     * counts as having this version, and admits no older member until it has stored it.
     */
    public static final Release FLOOR = new Release(0, 6);

    private static final Pattern VERSION = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})(?:[.-].*)?");
    private static final Comparator<Release> ORDER =
            Comparator.comparingInt(Release::major).thenComparingInt(Release::minor);

    /** Parses a version such as {@code 0.7.1-SNAPSHOT}. Returns empty if the string is not a version. */
    public static Optional<Release> of(String version) {
        Matcher numbers = VERSION.matcher(version);
        return numbers.matches()
                ? Optional.of(new Release(Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))))
                : Optional.empty();
    }

    /**
     * Returns a message that explains why this release cannot run in a cluster of version {@code cluster}, or null if
     * it can.
     */
    public @Nullable String obstacle(Release cluster) {
        if (compareTo(cluster) < 0) {
            return "version " + this + " cannot read the data of a cluster of version " + cluster + "; install version "
                    + cluster;
        }
        Release next = new Release(cluster.major, cluster.minor + 1);
        if (compareTo(next) > 0) {
            return "version " + this + " does not work with a cluster of version " + cluster
                    + ": an upgrade cannot skip a minor version; upgrade to version " + next + " first";
        }
        return null;
    }

    @Override
    public int compareTo(Release other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
