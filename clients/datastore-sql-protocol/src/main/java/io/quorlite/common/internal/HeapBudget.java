package io.quorlite.common.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The heap from which Quorlite derives its memory limits: the JVM's maximum, or less if the application sets the system
 * property {@value #PROPERTY}. Stateless.
 */
public final class HeapBudget {
    private static final String PROPERTY = "quorlite.heap";
    private static final long BYTES_MIN = 64L << 20;

    private HeapBudget() {}

    public static long bytes() {
        return bytes(System.getProperty(PROPERTY), Runtime.getRuntime().maxMemory());
    }

    /**
     * Throws if the property is invalid. Call it before any class initializer reads the budget, because a failed
     * initializer hides the message.
     */
    public static void requireValid() {
        var unused = bytes();
    }

    static long bytes(@Nullable String setting, long heapBytes) {
        if (setting == null) {
            return heapBytes;
        }
        Matcher size = Pattern.compile("(\\d{1,9})([mMgG])").matcher(setting);
        long bytes =
                size.matches() ? Long.parseLong(size.group(1)) << ("g".equalsIgnoreCase(size.group(2)) ? 30 : 20) : 0;
        if (bytes < BYTES_MIN) {
            throw new IllegalArgumentException("the system property " + PROPERTY + " is '" + setting
                    + "'; set a size of at least 64m, such as 256m or 2g");
        }
        return Math.min(bytes, heapBytes);
    }
}
