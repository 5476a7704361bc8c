package io.quorlite.node.internal.host.config;

/** Edit distance for "did you mean" suggestions. Does no I/O. */
public final class Spelling {
    private Spelling() {}

    /** Returns whether {@code typed} could be a typo of {@code known}. */
    public static boolean isNear(String typed, String known) {
        return distance(typed, known) <= Math.max(2, typed.length() / 3);
    }

    /** Returns the Levenshtein distance. */
    public static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
