package io.quorlite.node.internal.cluster.join;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version compatibility rule: members of a cluster must have the same major version and be at most one minor
 * version apart.
 */
final class Versions {
    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})(\\..*|-.*)?");

    private Versions() {}

    static boolean areCompatible(String one, String other) {
        Matcher left = NUMBERS.matcher(one);
        Matcher right = NUMBERS.matcher(other);
        if (!left.matches() || !right.matches()) {
            // a version string that is not major.minor, as in a development build, is compatible only with itself
            return one.equals(other);
        }
        int minors = Integer.parseInt(left.group(2)) - Integer.parseInt(right.group(2));
        return left.group(1).equals(right.group(1)) && Math.abs(minors) <= 1;
    }
}
