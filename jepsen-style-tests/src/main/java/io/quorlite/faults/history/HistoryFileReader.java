package io.quorlite.faults.history;

import com.google.gson.JsonParseException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads a history from the JSON lines that a {@link HistoryRecorder} wrote. */
public final class HistoryFileReader {
    private HistoryFileReader() {}

    /**
     * Reads a history from a file.
     *
     * @throws MalformedHistoryException if a line is corrupt or inconsistent with earlier lines; the message gives its
     *     number
     */
    public static History read(Path file) throws IOException {
        try (BufferedReader in = Files.newBufferedReader(file)) {
            return read(in);
        }
    }

    /**
     * Reads a history to the end of the input.
     *
     * @throws MalformedHistoryException if a line is corrupt or inconsistent with earlier lines; the message gives its
     *     number
     */
    public static History read(BufferedReader in) throws IOException {
        List<HistoryLine> lines = new ArrayList<>();
        for (String text = in.readLine(); text != null; text = in.readLine()) {
            try {
                lines.add(HistoryJson.decode(text));
            } catch (JsonParseException e) {
                throw new MalformedHistoryException("line " + (lines.size() + 1) + ": " + text, e);
            }
        }
        return History.of(lines);
    }
}
