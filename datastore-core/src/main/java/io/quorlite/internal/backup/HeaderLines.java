package io.quorlite.internal.backup;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.support.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The text of a backup's header: a first line that names the format, lines with a name and a value, a line with the
 * SHA-256 of the preceding text, and an empty line.
 */
public final class HeaderLines {
    /**
     * The header size limit in bytes. Leaves ample space for the names of the 1,000 SQL databases that a cluster can
     * have.
     */
    public static final int BYTES_MAX = 1 << 20;

    private static final String HASH = "\nsha256 ";

    private HeaderLines() {}

    /** Returns the header's bytes. {@code firstLine} includes its line break. */
    public static byte[] format(String firstLine, Map<String, String> values) {
        StringBuilder lines = new StringBuilder(firstLine);
        values.forEach((name, value) -> lines.append(name)
                .append(' ')
                .append(value.replaceAll("\\p{Cntrl}", "?"))
                .append('\n'));
        String text = lines.substring(0, lines.length() - 1);
        return (text + HASH + sha256(text) + "\n\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the names and values in their stored order.
     *
     * @throws DamagedBackupException if the first line differs or the checksum does not match
     */
    public static Map<String, String> parse(String firstLine, String text) throws DamagedBackupException {
        int end = text.lastIndexOf(HASH);
        if (!text.startsWith(firstLine)
                || end < firstLine.length()
                || !text.substring(end + HASH.length()).equals(sha256(text.substring(0, end)) + "\n\n")) {
            throw new DamagedBackupException(
                    "the backup's header is corrupt: its checksum is missing or does not match");
        }
        Map<String, String> values = new LinkedHashMap<>();
        text.substring(firstLine.length(), end).lines().forEach(line -> {
            String[] parts = line.split(" ", 2);
            values.put(parts[0], parts.length == 2 ? parts[1] : "");
        });
        return values;
    }

    private static String sha256(String text) {
        return sha256(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(Sha256.of(bytes));
    }
}
