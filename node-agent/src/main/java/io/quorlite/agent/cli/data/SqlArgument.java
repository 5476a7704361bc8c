package io.quorlite.agent.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The check of the SQL in {@code -c}. The JVM silently replaces an argument's invalid bytes with U+FFFD. */
final class SqlArgument {
    /** The undecoded arguments of this process on Linux, each followed by a zero byte. */
    static final Path OWN_COMMAND_LINE = Path.of("/proc/self/cmdline");

    private SqlArgument() {}

    /**
     * Throws if {@code sql} contains U+FFFD, unless the file {@code commandLine} shows that the user passed that
     * character.
     */
    static void requireIntact(String sql, Path commandLine) {
        if (sql.indexOf('\ufffd') >= 0 && !wasPassed(sql, commandLine)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "ENCODING",
                    "The argument of -c is not valid text in the locale's encoding, so no statement was run.",
                    "Convert it to UTF-8, or pass it on standard input with --encoding.");
        }
    }

    private static boolean wasPassed(String sql, Path commandLine) {
        try {
            return Files.readString(commandLine, ISO_8859_1)
                    .contains(new String(sql.getBytes(UTF_8), ISO_8859_1) + '\0');
        } catch (IOException e) {
            return false;
        }
    }
}
