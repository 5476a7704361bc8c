package io.quorlite.agent.sql.shell;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/** Tab completion for dot commands, table names, the columns of the statement's tables, and SQL keywords. */
final class SqlCompleter implements Completer {
    private static final List<String> KEYWORDS = List.of(
            "SELECT",
            "FROM",
            "WHERE",
            "GROUP BY",
            "ORDER BY",
            "HAVING",
            "LIMIT",
            "JOIN",
            "LEFT JOIN",
            "USING",
            "DISTINCT",
            "AND",
            "OR",
            "NOT",
            "NULL",
            "LIKE",
            "GLOB",
            "BETWEEN",
            "EXISTS",
            "CASE",
            "WHEN",
            "THEN",
            "ELSE",
            "END",
            "DESC",
            "UNION",
            "WITH",
            "VALUES",
            "INSERT INTO",
            "UPDATE",
            "DELETE FROM",
            "CREATE TABLE",
            "CREATE TEMP VIEW",
            "DROP TABLE");

    private final Catalog catalog;
    private final List<String> commands;

    SqlCompleter(Catalog catalog, List<String> commands) {
        this.catalog = catalog;
        this.commands = commands;
    }

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        proposals(line.line(), line.wordIndex(), line.word())
                .forEach(proposal -> candidates.add(new Candidate(proposal)));
    }

    /**
     * Returns the completion candidates.
     *
     * @param index the index of the word being typed
     * @param typedPrefix the part of that word typed so far
     */
    List<String> proposals(String text, int index, String typedPrefix) {
        if (text.startsWith(".") && index == 0) {
            return commands;
        }
        if (text.startsWith(".mode")) {
            return List.of(Mode.values()).stream().map(Mode::word).toList();
        }
        List<String> proposals = new ArrayList<>();
        try {
            List<String> tables = catalog.tables();
            proposals.addAll(tables);
            if (text.startsWith(".")) {
                return proposals;
            }
            List<String> words = ShellStatement.wordsOf(text);
            List<String> named = tables.stream()
                    .filter(table -> words.contains(table.toLowerCase(Locale.ROOT)))
                    .toList();
            for (String table : named.isEmpty() ? tables : named) {
                // if no table is named yet, offer all columns: users type them before FROM
                proposals.addAll(catalog.columns(table));
            }
        } catch (SQLException e) {
            // The schema cannot be read, so offer only the completions found so far.
        }
        boolean lowerCase = !typedPrefix.isEmpty() && Character.isLowerCase(typedPrefix.charAt(0));
        KEYWORDS.forEach(word -> proposals.add(lowerCase ? word.toLowerCase(Locale.ROOT) : word));
        return proposals;
    }
}
