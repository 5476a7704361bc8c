package io.quorlite.agent.sql.shell;

import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * One SQL statement of the shell's input.
 *
 * @param line the 1-based line on which the statement starts
 */
record ShellStatement(SqlText sql, int line) {
    String text() {
        return sql.sql();
    }

    /** Returns the statement's distinct identifiers and keywords, in order and in lower case. */
    List<String> words() {
        return wordsOf(text());
    }

    /** Returns the distinct identifiers and keywords of {@code text}, in order and in lower case. */
    static List<String> wordsOf(String text) {
        Set<String> words = new LinkedHashSet<>();
        SqlTokens tokens = new SqlTokens(text);
        while (tokens.next()) {
            if (!tokens.word().isEmpty() || "\"`[".indexOf(text.charAt(tokens.start())) >= 0) {
                words.add(tokens.name().toLowerCase(Locale.ROOT));
            }
        }
        return List.copyOf(words);
    }
}
