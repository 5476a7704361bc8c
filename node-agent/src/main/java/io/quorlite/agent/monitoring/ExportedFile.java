package io.quorlite.agent.monitoring;

import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.files.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A generated file with a marker that names the generating command and holds a checksum, so that manual edits can be
 * detected.
 *
 * @param content the file's text, which must contain {@link #MARK}
 */
public record ExportedFile(String name, String content) {
    private static final String AUTHOR = "Written by node-agent monitoring export";
    private static final String UNKNOWN = "0000000000000000";
    /** The marker, with a placeholder for the checksum. */
    static final String MARK = AUTHOR + " (" + UNKNOWN + ").";

    private static final Pattern MARKED = Pattern.compile(Pattern.quote(AUTHOR) + " \\(([0-9a-f]{16})\\)\\.");
    private static final int BYTES_MAX = 1 << 20;

    /** Loads a file that is bundled as a classpath resource. */
    public static ExportedFile ofResource(String name) throws IOException {
        try (InputStream resource = ExportedFile.class.getResourceAsStream(name)) {
            if (resource == null) {
                throw new IOException(name + " is not in this build");
            }
            return new ExportedFile(name, new String(resource.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /**
     * Checks that writing this file to {@code directory} would not overwrite a user's work.
     *
     * @throws Refusal if a file with this name exists and was not generated, or was edited afterwards
     */
    public void requireReplaceable(Path directory) throws IOException {
        Path file = directory.resolve(name);
        if (Files.exists(file) && !isOurs(file)) {
            throw new Refusal(
                    ExitCode.CONFLICT,
                    "FILE_EXISTS",
                    file + " was not written by this command, or was changed since; nothing was written.",
                    "Name another --dir, or write over it with --force.");
        }
    }

    private static boolean isOurs(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
            return false;
        }
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        Matcher mark = MARKED.matcher(text);
        return mark.find() && mark.group(1).equals(checksum(mark.replaceFirst(Matcher.quoteReplacement(MARK))));
    }

    public Path write(Path directory) throws IOException {
        Path file = directory.resolve(name);
        DurableFile.replace(file, content.replace(MARK, MARK.replace(UNKNOWN, checksum(content))));
        return file;
    }

    private static String checksum(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, UNKNOWN.length() / 2);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}
