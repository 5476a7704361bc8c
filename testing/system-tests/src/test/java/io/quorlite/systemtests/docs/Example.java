package io.quorlite.systemtests.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command from a page's {@code console} block, with its documented output.
 *
 * @param section the preceding second-level heading, or an empty string if there is none
 * @param command the command without its prompt
 * @param output the output lines; {@code …} matches any text, or any number of lines if it stands alone
 */
record Example(String section, String command, List<String> output) {
    /**
     * Matches values that differ between runs: times, sizes, ids, hashes and tokens. A number's unit must still match.
     */
    private static final Pattern VARIABLE = Pattern.compile(
            "(?<=sha256:)\\S+" //
                    + "|…" // elided in the page
                    + "|\\bnat1_\\S+"
                    + "|\\b\\d{12,13}\\b" // a restored revision is derived from the clock
                    + "|\\b[0-9a-f]{4}-[0-9a-f]{4}\\b"
                    + "|\\b[0-9a-f]{15,16}\\b"
                    + "|(?<=process )\\d+"
                    + "|(?<=Token id: )\\w+"
                    + "|(?<=revision )\\d+"
                    + "|\\b\\d+(?:\\.\\d+)?(?= (?:s|d|kB)\\b)"
                    + "|\\s+");

    /**
     * Matches lines to ignore: progress lines, which a fast machine skips, and host checks, which depend on the host.
     */
    private static final Pattern IGNORED_LINES = Pattern.compile("◐.*|✔ host checks .*");

    Example {
        output = List.copyOf(output);
    }

    static List<Example> of(Path page) throws IOException {
        List<Example> examples = new ArrayList<>();
        List<String> output = new ArrayList<>();
        String section = "";
        String command = null;
        boolean inside = false;
        for (String line : Files.readAllLines(page)) {
            boolean prompt = inside && line.startsWith("$ ");
            boolean fence = line.startsWith("```");
            if (command != null && (prompt || fence)) {
                examples.add(new Example(section, command, output));
                command = null;
                output.clear();
            }
            if (fence) {
                inside = line.equals("```console");
            } else if (prompt) {
                command = line.substring(2);
            } else if (command != null) {
                output.add(line);
            } else if (line.startsWith("## ")) {
                section = line.substring(3);
            }
        }
        return examples;
    }

    /** Returns whether {@code printed} matches the documented output. */
    boolean isPrinted(List<String> printed) {
        StringBuilder pattern = new StringBuilder();
        for (String line : significantLines(output)) {
            pattern.append(line.equals("…") ? "(?:.*\n)*" : lineLike(line) + "\n");
        }
        StringBuilder text = new StringBuilder();
        significantLines(printed).forEach(line -> text.append(line).append('\n'));
        return Pattern.matches(pattern.toString(), text);
    }

    private static List<String> significantLines(List<String> lines) {
        return lines.stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !IGNORED_LINES.matcher(line).matches())
                .toList();
    }

    private static String lineLike(String line) {
        StringBuilder pattern = new StringBuilder();
        Matcher variable = VARIABLE.matcher(line);
        int end = 0;
        while (variable.find()) {
            pattern.append(Pattern.quote(line.substring(end, variable.start()))).append(anyLike(variable));
            end = variable.end();
        }
        return pattern.append(Pattern.quote(line.substring(end))).toString();
    }

    private static String anyLike(MatchResult variable) {
        String text = variable.group();
        if (text.isBlank()) {
            return "\\s+";
        }
        return text.equals("…") ? ".*" : "\\S+";
    }
}
