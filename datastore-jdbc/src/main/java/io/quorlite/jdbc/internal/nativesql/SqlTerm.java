package io.quorlite.jdbc.internal.nativesql;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node of an SQL string's tree of parentheses and {@code CASE} expressions.
 *
 * @param start the offset of the term in the SQL string
 * @param text a name or keyword in lower case and without quotes, a string's content, an operator, or a parameter's
 *     index from 0. A group has the name of its function or {@code case}, or is empty
 * @param qualifier the table or alias of a name; empty if there is none
 */
record SqlTerm(Type type, int start, int end, String text, String qualifier, List<SqlTerm> children) {
    enum Type {
        WORD,
        QUOTED_NAME,
        STRING,
        PARAMETER,
        OPERATOR,
        GROUP
    }

    /** The placeholder for a position before the first or after the last term. */
    static final SqlTerm NONE = new SqlTerm(Type.OPERATOR, 0, 0, "", "", List.of());

    /** The depth beyond which parentheses form no group, which protects the stack. */
    private static final int DEPTH_MAX = 100;

    /** Parses an SQL string. Only the given names become functions; any other name stays apart from its arguments. */
    static List<SqlTerm> parse(String sql, Set<String> functions) {
        return new Parser(sql, functions).termsUntil(null, 0);
    }

    static SqlTerm at(List<SqlTerm> terms, int index) {
        return index < 0 || index >= terms.size() ? NONE : terms.get(index);
    }

    /** Returns this term after all terms inside it, so that a group stands directly before its alias. */
    Stream<SqlTerm> withDescendants() {
        Stream.Builder<SqlTerm> all = Stream.builder();
        addWithDescendants(all);
        return all.build();
    }

    private void addWithDescendants(Stream.Builder<SqlTerm> all) {
        children.forEach(child -> child.addWithDescendants(all));
        all.add(this);
    }

    boolean contains(SqlTerm other) {
        return start <= other.start && other.end <= end;
    }

    boolean isName() {
        return type == Type.WORD || type == Type.QUOTED_NAME;
    }

    /** Returns whether this term is one of the given keywords or operators. */
    boolean is(String... any) {
        return (type == Type.OPERATOR || (type == Type.WORD && qualifier.isEmpty()))
                && List.of(any).contains(text);
    }

    boolean isGroup(String... any) {
        return type == Type.GROUP && List.of(any).contains(text);
    }

    private static final class Parser {
        private final String sql;
        private final Set<String> functions;
        private final SqlTokens tokens;
        private final Map<String, Integer> namedParameters = new HashMap<>();
        private int parameters;

        Parser(String sql, Set<String> functions) {
            this.sql = sql;
            this.functions = functions;
            tokens = new SqlTokens(sql);
        }

        List<SqlTerm> termsUntil(@Nullable String closing, int depth) {
            List<SqlTerm> terms = new ArrayList<>();
            while (tokens.next()) {
                SqlTerm term = token();
                SqlTerm last = at(terms, terms.size() - 1);
                if (closing != null && term.is(closing) && !last.is(".")) {
                    break;
                }
                if (term.is("(", "case") && depth < DEPTH_MAX) {
                    boolean isCall = term.is("(")
                            && last.type == Type.WORD
                            && functions.contains(last.text)
                            && last.qualifier.isEmpty()
                            && !at(terms, terms.size() - 2).is("into", "with", "recursive");
                    SqlTerm head = isCall ? terms.remove(terms.size() - 1) : term;
                    List<SqlTerm> children = termsUntil(term.is("(") ? ")" : "end", depth + 1);
                    term = new SqlTerm(
                            Type.GROUP, head.start, tokens.end(), head.is("(") ? "" : head.text, "", children);
                } else if (term.isName()
                        && last.is(".")
                        && at(terms, terms.size() - 2).isName()) {
                    terms.remove(terms.size() - 1);
                    SqlTerm table = terms.remove(terms.size() - 1);
                    term = new SqlTerm(term.type, table.start, term.end, term.text, table.text, List.of());
                }
                terms.add(term);
            }
            return terms;
        }

        private SqlTerm token() {
            int start = tokens.start();
            char first = sql.charAt(start);
            Type type = first == '\''
                    ? Type.STRING
                    : "\"`[".indexOf(first) >= 0
                            ? Type.QUOTED_NAME
                            : "?:@$".indexOf(first) >= 0
                                    ? Type.PARAMETER
                                    : tokens.word().isEmpty() ? Type.OPERATOR : Type.WORD;
            String text = type == Type.STRING ? tokens.name() : tokens.name().toLowerCase(Locale.ROOT);
            if (type == Type.PARAMETER) {
                text = Integer.toString(parameter(first) - 1);
            } else if (type == Type.OPERATOR) {
                for (String pair : List.of("<=", ">=", "<>", "!=", "==", "||", "<<", ">>", "->")) {
                    if (sql.startsWith(pair, start) && tokens.next()) {
                        text = pair;
                    }
                }
            }
            return new SqlTerm(type, start, tokens.end(), text, "", List.of());
        }

        /** Reads the rest of a parameter, and returns the number that SQLite gives it. */
        private int parameter(char prefix) {
            int start = tokens.start();
            boolean hasName = tokens.end() < sql.length()
                    && (prefix == '?' ? Character.isDigit(sql.charAt(tokens.end())) : prefix != '$')
                    && tokens.next();
            String name = sql.substring(start, tokens.end());
            if (prefix != '?') {
                return namedParameters.computeIfAbsent(name, unused -> ++parameters);
            }
            int number =
                    hasName && name.matches("\\?[0-9]{1,9}") ? Integer.parseInt(name.substring(1)) : parameters + 1;
            parameters = Math.max(parameters, number);
            return number;
        }
    }
}
