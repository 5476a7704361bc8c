package io.quorlite.agent.shell;

import io.quorlite.agent.error.AgentException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The detected encoding and separator of a CSV file.
 *
 * @param mark the length of the byte-order mark in bytes
 * @param lead the number of characters to skip before the first row; nonzero if the file starts with Excel's
 *     {@code sep=;} line
 */
record CsvFormat(Charset charset, int mark, int lead, char separator) {
    private static final String SEPARATORS = ",;\t|";

    /**
     * The encoding assumed for a CSV file that is not valid Unicode: the "ANSI" code page of Windows in Western Europe
     * and the Americas.
     */
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    private static final int HEAD_BYTES = 4_096;

    /** The number of rows that are parsed with each candidate separator to detect the file's separator. */
    private static final int SAMPLE_ROWS = 50;

    static CsvFormat of(Path file) throws IOException {
        CsvFormat text = encoding(file);
        try (Reader in = text.open(file)) {
            char[] start = new char[6];
            int length = in.read(start);
            String line = new String(start, 0, Math.max(0, length));
            if (line.regionMatches(true, 0, "sep=", 0, 4) && length > 5) {
                int lead = start[5] == '\r' ? 7 : 6;
                return new CsvFormat(text.charset, text.mark, lead, line.charAt(4));
            }
        }
        return new CsvFormat(text.charset, text.mark, 0, separator(file, text));
    }

    private static CsvFormat encoding(Path file) throws IOException {
        byte[] head;
        try (InputStream in = Files.newInputStream(file)) {
            head = in.readNBytes(HEAD_BYTES);
        }
        if (begins(head, 0xef, 0xbb, 0xbf)) {
            return new CsvFormat(StandardCharsets.UTF_8, 3, 0, ',');
        }
        if (begins(head, 0xff, 0xfe)) {
            return new CsvFormat(StandardCharsets.UTF_16LE, 2, 0, ',');
        }
        if (begins(head, 0xfe, 0xff)) {
            return new CsvFormat(StandardCharsets.UTF_16BE, 2, 0, ',');
        }
        int[] zeros = new int[2]; // in UTF-16, every other byte of Latin text is zero
        for (int i = 0; i < head.length; i++) {
            zeros[i % 2] += head[i] == 0 ? 1 : 0;
        }
        if (zeros[0] + zeros[1] > head.length / 4) {
            return new CsvFormat(
                    zeros[1] > zeros[0] ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE, 0, 0, ',');
        }
        return new CsvFormat(isUtf8(file) ? StandardCharsets.UTF_8 : WINDOWS, 0, 0, ',');
    }

    private static boolean begins(byte[] head, int... mark) {
        for (int i = 0; i < mark.length; i++) {
            if (head.length <= i || (head[i] & 0xff) != mark[i]) {
                return false;
            }
        }
        return true;
    }

    private static boolean isUtf8(Path file) throws IOException {
        try (Reader in = new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8.newDecoder())) {
            char[] buffer = new char[HEAD_BYTES];
            while (in.read(buffer) >= 0) {
                // Discard the text: this loop only checks that the whole file is valid UTF-8.
            }
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    /**
     * Detects the separator. Prefers one that gives all rows the same number of cells, and then the one that gives the
     * first row the most cells.
     */
    private static char separator(Path file, CsvFormat text) throws IOException {
        char best = ',';
        int most = 1;
        for (char candidate : SEPARATORS.toCharArray()) {
            int cells = score(file, new CsvFormat(text.charset, text.mark, 0, candidate));
            if (cells > most) {
                best = candidate;
                most = cells;
            }
        }
        return best;
    }

    /**
     * Returns a score for how well the separator of {@code form} fits the file; higher is better. The score is the
     * first row's cell count, plus a large bonus if all sampled rows have that many cells.
     */
    private static int score(Path file, CsvFormat form) throws IOException {
        try (Reader in = form.open(file)) {
            CsvReader rows = new CsvReader(in, form.separator);
            int first = 0;
            boolean even = true;
            @Nullable CsvRow row;
            for (int i = 0; i < SAMPLE_ROWS && (row = rows.next()) != null; i++) {
                if (!row.isEmpty()) {
                    first = first == 0 ? row.cells().size() : first;
                    even &= row.cells().size() == first;
                }
            }
            return first > 1 && even ? first + Short.MAX_VALUE : first;
        } catch (AgentException e) {
            return 0; // quoting errors rule this separator out
        }
    }

    /** Opens the file, positioned at its first row. */
    Reader open(Path file) throws IOException {
        InputStream bytes = Files.newInputStream(file);
        try {
            bytes.skipNBytes(mark);
            Reader in = new BufferedReader(new InputStreamReader(bytes, charset));
            for (int i = 0; i < lead; i++) {
                in.read();
            }
            return in;
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    /** Describes the detected format, so that the user can check it. */
    String describe() {
        String between = switch (separator) {
            case ',' -> "commas";
            case ';' -> "semicolons";
            case '\t' -> "tabs";
            default -> "'" + separator + "'";
        };
        return charset.name() + ", " + between;
    }
}
