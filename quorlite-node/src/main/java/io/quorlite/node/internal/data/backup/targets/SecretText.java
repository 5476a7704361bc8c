package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a text file whose content must not appear in an error message. */
final class SecretText {
    private SecretText() {}

    /**
     * Reads a file in UTF-8 or UTF-16. Other encodings are read as Latin-1, because only comments can be affected.
     *
     * @throws AgentException if the file is missing, unreadable or too large
     */
    static String read(Path file) {
        try {
            try {
                return TextFile.read(file);
            } catch (AgentException e) {
                if (!e.code().equals("ENCODING")) {
                    throw e;
                }
                return Files.readString(file, StandardCharsets.ISO_8859_1);
            }
        } catch (IOException e) {
            throw new AgentException(ErrorKind.USAGE, "cannot read " + file + ": " + ErrorTranslator.describe(e));
        }
    }
}
