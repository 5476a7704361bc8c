package io.quorlite.internal.storage.sqlite;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.sqlite.SQLiteJDBCLoader;

/** Checks the version of sqlite-jdbc, which an embedding application or its framework may have chosen. Stateless. */
public final class SqliteVersion {
    private static final int OLDEST_MAJOR = 3;
    private static final int OLDEST_MINOR = 50;
    private static final Pattern MAJOR_AND_MINOR = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})");

    private SqliteVersion() {}

    /**
     * Checks the sqlite-jdbc on the class path. Does not load its native library.
     *
     * @throws IllegalStateException if it is older than the oldest supported version
     */
    public static void requireSupported() {
        requireSupported(SQLiteJDBCLoader.getVersion());
    }

    /**
     * Throws if {@code version} is too old. Accepts a string that is not a version number, because a repackaged
     * sqlite-jdbc may have lost the resource that contains its version.
     */
    static void requireSupported(String version) {
        Matcher numbers = MAJOR_AND_MINOR.matcher(version);
        if (!numbers.lookingAt()) {
            return;
        }
        int major = Integer.parseInt(numbers.group(1));
        if (major < OLDEST_MAJOR || (major == OLDEST_MAJOR && Integer.parseInt(numbers.group(2)) < OLDEST_MINOR)) {
            throw new IllegalStateException(
                    "Quorlite needs sqlite-jdbc " + OLDEST_MAJOR + "." + OLDEST_MINOR
                            + " or later, but the class path has version " + version
                            + "; set a newer version of org.xerial:sqlite-jdbc in your build (with Spring Boot, the property sqlite-jdbc.version)");
        }
    }
}
