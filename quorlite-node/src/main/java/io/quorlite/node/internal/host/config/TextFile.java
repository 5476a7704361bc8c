package io.quorlite.node.internal.host.config;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads user-edited text files in UTF-8, or in UTF-16 with a byte order mark. */
public final class TextFile {
    private static final long BYTES_MAX = 1 << 20;
    private static final String REMEDY =
            "Save the file as UTF-8, or convert it, for example with iconv -f WINDOWS-1252 -t UTF-8.";

    private TextFile() {}

    /**
     * Reads a text file.
     *
     * @throws AgentException if the file is missing, too large, or not in a supported encoding
     */
    public static String read(Path file) throws IOException {
        if (!Files.exists(file) && Files.notExists(file)) {
            throw new AgentException(ErrorKind.USAGE, "file " + file + " does not exist");
        }
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        file + " is too large: " + Sizes.format(Files.size(file)) + "; the limit is 1 MiB");
            }
            return decode(file.toString(), Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new AgentException(ErrorKind.USAGE, "file " + file + " does not exist");
        }
    }

    /**
     * Decodes the content of a text file.
     *
     * @param source the input's name, for error messages
     */
    public static String decode(String source, byte[] bytes) throws IOException {
        StringBuilder text = new StringBuilder();
        try (TextLines lines = new TextLines(new ByteArrayInputStream(bytes), source, StandardCharsets.UTF_8, REMEDY)) {
            for (String line = lines.next(); line != null; line = lines.next()) {
                text.append(line);
            }
        }
        return text.toString();
    }
}
