package io.quorlite.agent.shell;

import java.util.List;

/**
 * One SQL statement.
 *
 * @param line the 1-based line on which it starts
 * @param words its distinct identifiers and keywords, in order and in lower case
 */
record ShellStatement(String text, int line, List<String> words) {}
