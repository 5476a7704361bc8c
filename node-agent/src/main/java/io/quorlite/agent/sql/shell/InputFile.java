package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.host.config.TextLines;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A text file that a shell command reads. It may be a pipe, such as {@code /dev/stdin}.
 *
 * @param encoding the encoding if the file has no byte order mark
 */
record InputFile(Path path, Charset encoding) {
    /** The advice for input in another encoding. */
    static final String ENCODING_ADVICE = "Save the text as UTF-8, or name its encoding: --encoding windows-1252 for"
            + " Excel on Windows in Western languages, MacRoman for old Macs, or UTF-16LE.";

    /** Returns the encoding that the user has named with {@code --encoding}. */
    static Charset encoding(String name) {
        try {
            return Charset.forName(name);
        } catch (IllegalArgumentException e) {
            throw new AgentException(
                    ErrorKind.USAGE, "--encoding takes a name such as windows-1252 or UTF-16LE, not '" + name + "'");
        }
    }

    /** Returns the existing file that the user has named, with a leading {@code ~/} expanded. */
    static InputFile named(String name, Charset encoding) {
        Path path = name.startsWith("~/") ? Path.of(System.getProperty("user.home"), name.substring(2)) : Path.of(name);
        if (!Files.exists(path) || Files.isDirectory(path)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_FILE",
                    "File " + path + " does not exist or is a directory.",
                    name.startsWith("|")
                            ? "The shell runs no commands; pipe the output in, and name the file /dev/stdin"
                            : "");
        }
        return new InputFile(path, encoding);
    }

    TextLines open() throws IOException {
        return new TextLines(Files.newInputStream(path), path.toString(), encoding, ENCODING_ADVICE);
    }

    /** Returns the size in bytes, or {@link Long#MAX_VALUE} for a pipe. */
    long sizeBytes() throws IOException {
        return Files.isRegularFile(path) ? Files.size(path) : Long.MAX_VALUE;
    }
}
