package io.quorlite.internal.sql.function;

import io.quorlite.internal.sql.common.SqlFailure;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * A repair of RE2/J's case folding (google/re2j#168). RE2/J follows a letter's <i>orbit</i>, its chain of case
 * variants, until it is back at that letter. It combines its own table with the JDK's newer Unicode data, so the orbits
 * of some letters, such as U+1C80, never return. The repair makes each such letter its only variant. It changes RE2/J
 * for the whole class loader, but only for patterns that would otherwise loop forever.
 */
final class CaseOrbits {
    private static final int ORBIT_LENGTH_MAX = 8;

    /** The end of the two Unicode planes that have letters with case. */
    private static final int CASED_END = 0x20000;

    private static final @Nullable String OBSTACLE = close();

    private CaseOrbits() {}

    /** Repairs RE2/J on the first call, and throws if that was impossible. */
    static void requireClosed() throws SqlFailure {
        if (OBSTACLE != null) {
            throw SqlFailure.refused("REGEXP cannot ignore case safely with this version of RE2/J and Java (" + OBSTACLE
                    + "); remove the flag i, and use lower()");
        }
    }

    /** Returns the reason why an orbit remains open, or null if none does. */
    private static @Nullable String close() {
        try {
            Field field = Class.forName("com.google.re2j.UnicodeTables").getDeclaredField("CASE_ORBIT");
            field.setAccessible(true);
            char[] table = (char[]) field.get(null);
            for (int letter = 0; letter < CASED_END; letter++) {
                if (!isClosed(table, letter)) {
                    if (letter >= table.length) {
                        return "the folding of U+" + Integer.toHexString(letter) + " does not end";
                    }
                    table[letter] = (char) letter;
                }
            }
            return null;
        } catch (ReflectiveOperationException | RuntimeException e) {
            return e.toString();
        }
    }

    private static boolean isClosed(char[] table, int letter) {
        int variant = letter;
        for (int i = 0; i < ORBIT_LENGTH_MAX; i++) {
            int lower = Character.toLowerCase(variant);
            int otherCase = lower == variant ? Character.toUpperCase(variant) : lower;
            variant = variant < table.length && table[variant] != 0 ? table[variant] : otherCase;
            if (variant == letter) {
                return true;
            }
        }
        return false;
    }
}
