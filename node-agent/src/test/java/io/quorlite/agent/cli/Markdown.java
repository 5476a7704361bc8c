package io.quorlite.agent.cli;

import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formatting of plain text as GitHub Flavored Markdown, for the generated reference pages. */
final class Markdown {
    /** Matches a character that can start inline markup. An underscore inside a word cannot. */
    private static final Pattern MARKUP = Pattern.compile("[\\\\`*<\\[~&]|(?<!\\p{Alnum})_|_(?!\\p{Alnum})");

    private Markdown() {}

    /** Returns the text on one line, escaped so that it renders literally. */
    static String text(String plain) {
        return MARKUP.matcher(plain.strip().replaceAll("\\s+", " ")).replaceAll("\\\\$0");
    }

    /** Returns a code span, or an empty string if the text is empty. The text must not contain a backtick. */
    static String code(String plain) {
        return plain.isEmpty() ? "" : "`" + plain + "`";
    }

    /** Returns a fenced block that is not tagged {@code console}, because the tests of the docs run those blocks. */
    static String block(String plain) {
        return "```text\n" + plain + "\n```";
    }

    /** Returns a table whose cells are already Markdown. Escapes pipes, which end a cell even inside a code span. */
    static String table(List<String> header, List<List<String>> rows) {
        return row(header) + "\n" + row(Collections.nCopies(header.size(), "---"))
                + rows.stream().map(cells -> "\n" + row(cells)).collect(Collectors.joining());
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.isEmpty() ? " " : " " + cell.replace("|", "\\|") + " ")
                .collect(Collectors.joining("|", "|", "|"));
    }
}
