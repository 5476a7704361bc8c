package io.quorlite.agent.sql.shell;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.ChangePoll;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.SqlTokens;
import io.quorlite.node.internal.host.config.TextLines;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs SQL statements and dot commands from a script or an interactive prompt. Not thread-safe, except for
 * {@link #cancel}.
 */
public final class Shell {
    private static final Pattern BARE_COMMANDS =
            Pattern.compile("\\s*(quit|exit|help)\\s*;?\\s*", Pattern.CASE_INSENSITIVE);

    private static final int READ_DEPTH_MAX = 25;
    private static final long WATCH_POLL_MILLIS = 500;

    /**
     * The number of consecutive failures that end {@code .watch}. While the node loads a backup, each attempt takes
     * several seconds.
     */
    private static final int WATCH_FAILURES_MAX = 60;

    private final Database database;
    private final StatementRunner runner;
    private final DotCommands commands;
    private final PrintWriter out;
    private final SqlCompleter completer;
    private final BooleanSupplier outputClosed;
    private final MergedInserts inserts;
    private StatementReader reader = new StatementReader();
    private boolean oneLine;
    private @Nullable Path file; // the script that .read is running
    private int readDepth;
    private volatile boolean cancelled;

    /**
     * Creates an SQL shell.
     *
     * @param outputClosed returns true if {@code out} is a pipe that its reader has closed; the shell then stops
     *     printing rows
     */
    public Shell(Database database, PrintWriter out, ShellSettings settings, BooleanSupplier outputClosed) {
        this.database = database;
        this.runner = new StatementRunner(database, out, outputClosed);
        this.commands = new DotCommands(
                database,
                settings,
                List.of(
                        new DotCommand(
                                "dump",
                                "[TABLE...]",
                                "prints the database or some tables as an SQL script",
                                this::dump),
                        new DotCommand("read", "FILE", "runs the statements and commands in a file", this::read),
                        new DotCommand(
                                "watch",
                                DotCommand.QUERY,
                                "runs a query after each change of its tables, until Ctrl-C",
                                this::watch)));
        this.inserts = new MergedInserts(database, new MergedInserts.Script() {
            @Override
            public void run(ShellStatement statement) {
                requireActive(statement.line());
                execute(statement, false);
            }

            @Override
            public boolean tryRun(String merged, int firstLine, int lastLine) {
                return tryMerged(merged, firstLine, lastLine);
            }
        });
        this.outputClosed = outputClosed;
        this.out = out;
        this.completer = new SqlCompleter(new Catalog(database::connection), commands.names());
    }

    SqlCompleter completer() {
        return completer;
    }

    /**
     * Runs the script on standard input until its end or {@code .quit}. Each statement runs as soon as its last line
     * has arrived.
     *
     * @param encoding the name of the script's encoding, which applies if the script has no byte order mark
     * @throws AgentException at the first failure, with its line number; later statements are not run
     */
    public void run(InputStream script, String encoding) throws IOException {
        run(new TextLines(script, "standard input", InputFile.encoding(encoding), InputFile.ENCODING_ADVICE));
    }

    /**
     * Runs the SQL statements and dot commands in {@code text}, the value of the {@code -c} option. Stops at the first
     * failure.
     */
    public void run(String text) throws IOException {
        oneLine = !text.strip().contains("\n");
        run(new TextLines(
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), "-c", StandardCharsets.UTF_8, ""));
    }

    private void run(TextLines lines) throws IOException {
        lines.beforeWaiting(this::flush);
        try {
            takeAll(lines);
        } finally {
            flush(); // the error of an earlier statement takes precedence over that of a later line
        }
    }

    private void flush() {
        try {
            inserts.flush();
        } catch (SQLException e) {
            throw toAgentException(e);
        }
    }

    private void takeAll(TextLines lines) throws IOException {
        int number = 0;
        String line;
        while (!commands.isQuitRequested() && (line = lines.next()) != null) {
            number++;
            requireActive(number);
            if (line.indexOf('\0') >= 0) { // SQLite would ignore the rest of the statement, such as its WHERE clause
                throw withLineNumber(
                        number, new AgentException(ErrorKind.USAGE, "SQL cannot contain a zero byte; write char(0)"));
            }
            int lineBreak = line.endsWith("\r\n") ? 2 : line.endsWith("\n") || line.endsWith("\r") ? 1 : 0;
            take(line.substring(0, line.length() - lineBreak), line.endsWith("\r"), number, false);
        }
        reader.end();
        statements(false);
    }

    /** Throws if the script has ended inside a transaction, as a truncated dump does, unless it ended with .quit. */
    public void requireFinished() throws SQLException {
        Connection connection = database.connection();
        if (!commands.isQuitRequested()
                && connection.isWrapperFor(Session.class)
                && connection.unwrap(Session.class).inTransaction()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "SQL",
                    "The script ended inside a transaction, so that transaction was rolled back.",
                    "Check whether the script is truncated. End the transaction with COMMIT or ROLLBACK.");
        }
    }

    private String dump(List<String> patterns) throws SQLException {
        boolean terminal = commands.settings().terminal();
        SqlDump dump = new SqlDump(
                database.connection(),
                sql -> out.print((terminal ? CellText.visible(sql, true) : sql) + '\n'),
                () -> cancelled || outputClosed.getAsBoolean());
        try {
            database.readConsistently(() -> dump.print(patterns));
        } finally {
            out.flush();
        }
        return "";
    }

    private String watch(List<String> arguments) throws SQLException, IOException {
        List<SqlText> texts = SqlText.split(arguments.get(0));
        if (texts.size() != 1 || !texts.get(0).onlyReads()) {
            throw new AgentException(ErrorKind.USAGE, ".watch takes one query that does not write");
        }
        if (!database.connection().isWrapperFor(Session.class)) {
            throw new AgentException(
                    ErrorKind.USAGE, Advice.of(".watch needs an SQL database; to follow keys: ", Step.of("kv watch")));
        }

        ShellStatement query = new ShellStatement(texts.get(0), 0);
        Set<String> names = new HashSet<>();
        for (SqlTokens tokens = new SqlTokens(query.text()); tokens.next(); ) {
            names.add(tokens.name());
        }
        // The result of a pragma can depend on tables that it does not name.
        Set<String> tables =
                query.text().toLowerCase(Locale.ROOT).matches("(?s).*(pragma|dbstat).*") ? Set.of() : names;
        var unusedEverything = hasChanged(tables, 0);
        runner.run(query, commands.settings(), false);
        follow(query, tables);
        return "";
    }

    /**
     * Repeats a query after each change. A restore or a snapshot ends the session, so this method then reconnects,
     * unless the session had state.
     */
    private void follow(ShellStatement query, Set<String> tables) throws SQLException, IOException {
        Session session = database.connection().unwrap(Session.class);
        boolean replaceable = !session.inTransaction() && !session.hasConnectionState();
        boolean lost = false;
        for (int failures = 0; !cancelled && !outputClosed.getAsBoolean(); ) {
            try {
                if (lost) {
                    database.reconnect();
                    lost = false;
                }
                if (hasChanged(tables, WATCH_POLL_MILLIS) || failures > 0) {
                    runner.run(query, commands.settings(), false);
                }
                failures = 0;
            } catch (SQLException e) {
                ErrorKind kind = SqlErrors.exitCode(String.valueOf(e.getSQLState()));
                lost = replaceable && kind == ErrorKind.UNREACHABLE;
                if ((!lost && kind != ErrorKind.OVERTAKEN) || ++failures == WATCH_FAILURES_MAX) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(WATCH_POLL_MILLIS));
            }
        }
    }

    private boolean hasChanged(Set<String> tables, long waitMillis) throws SQLException {
        try {
            return new ChangePoll(tables, waitMillis).send(database.connection().unwrap(Session.class)) != null;
        } catch (SessionException e) {
            throw new SQLException(e.getMessage(), e.sqlState(), e);
        }
    }

    private String read(List<String> arguments) throws IOException {
        boolean hasEncoding = arguments.size() == 3 && arguments.get(0).equals("--encoding");
        if (arguments.size() != 1 && !hasEncoding) {
            throw new AgentException(ErrorKind.USAGE, "Usage: .read [--encoding NAME] FILE");
        }
        if (readDepth == READ_DEPTH_MAX) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    ".read is nested more than " + READ_DEPTH_MAX
                            + " levels deep; check whether a script reads itself");
        }
        InputFile script = InputFile.named(
                arguments.get(arguments.size() - 1),
                hasEncoding ? InputFile.encoding(arguments.get(1)) : StandardCharsets.UTF_8);
        StatementReader outerReader = reader;
        Path outerFile = file;
        reader = new StatementReader();
        file = script.path();
        readDepth++;
        try (TextLines lines = script.open()) {
            run(lines);
            return "";
        } finally {
            reader = outerReader;
            file = outerFile;
            readDepth--;
        }
    }

    /** A source of interactive input. */
    public interface Prompt {
        /**
         * Reads the user's next input at the prompt.
         *
         * @param unfinished whether the input continues an incomplete SQL statement
         * @return one or more lines, or null at the end of input
         */
        @Nullable String read(boolean unfinished) throws IOException;

        /** Returns the terminal width in columns, or 0 if it is unknown. */
        int width();

        void failed(AgentException failure);
    }

    /**
     * Runs the interactive loop until the end of input or {@code .quit}. Failures are reported and do not end the loop.
     */
    public void runInteractive(Prompt prompt) throws IOException {
        String typed;
        while (!commands.isQuitRequested() && (typed = prompt.read(reader.isUnfinished())) != null) {
            try {
                cancelled = false;
                commands.lineWidth(prompt.width());
                requireIntact(typed);
                for (String line : typed.split("\n", -1)) {
                    take(line, false, 0, true);
                }
            } catch (RuntimeException failure) { // keep the session, and its temporary tables, on any error
                reader.clear();
                prompt.failed(ErrorTranslator.toAgentException(failure));
            }
        }
    }

    /** Throws if the input contains U+FFFD, with which the line editor replaces invalid bytes. */
    private static void requireIntact(String typed) {
        if (typed.indexOf('\ufffd') >= 0) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "ENCODING",
                    "The input contains the replacement character U+FFFD, so it was not run.",
                    "Set the terminal and the locale to the same encoding. For the character itself, write char(65533).");
        }
    }

    /**
     * Returns whether the line is {@code quit}, {@code exit} or {@code help} without a leading dot. The interactive
     * shell accepts these forms because other SQL shells do.
     */
    static boolean isBareCommand(String line) {
        return BARE_COMMANDS.matcher(line).matches();
    }

    /** Returns whether a line outside a statement is a dot command or, as in {@code sqlite3}, a {@code #} comment. */
    static boolean isCommandOrComment(String line) {
        String start = withoutIndentation(line);
        return start.startsWith(".") || start.startsWith("#");
    }

    /** Strips leading whitespace, and the byte order mark of a script that was appended to another. */
    private static String withoutIndentation(String line) {
        return (line.startsWith("\ufeff") ? line.substring(1) : line).stripLeading();
    }

    private void take(String line, boolean carriageReturn, int number, boolean interactive) throws IOException {
        if (!reader.isUnfinished() && (isCommandOrComment(line) || (interactive && isBareCommand(line)))) {
            reader.add("", carriageReturn);
            String typed = withoutIndentation(line);
            if (!typed.startsWith("#")) {
                command(typed.startsWith(".") ? typed : "." + typed, number);
            }
            return;
        }
        reader.add(line, carriageReturn);
        statements(interactive);
    }

    private void command(String line, int number) throws IOException {
        flush();
        try {
            String said = commands.run(line);
            if (!said.isEmpty()) {
                // escape control characters: table and column names may come from untrusted files
                out.print(CellText.visible(said, true) + '\n');
            }
            out.flush();
        } catch (SQLException | IOException | StorageException | AgentException e) {
            throw withLineNumber(number, toAgentException(e));
        }
    }

    private void statements(boolean interactive) {
        ShellStatement statement;
        while ((statement = reader.next()) != null) {
            try {
                if (interactive) {
                    execute(statement, true);
                } else {
                    inserts.add(statement);
                }
            } catch (SQLException e) {
                throw withLineNumber(statement.line(), toAgentException(e));
            }
        }
    }

    private void execute(ShellStatement statement, boolean interactive) {
        try {
            runner.run(statement, commands.settings(), interactive);
        } catch (SQLException | IOException | StorageException | AgentException e) {
            AgentException failure = toAgentException(e);
            if (e instanceof SQLException cause) {
                failure = SqlErrors.inStatement(statement.text(), failure);
                if (!interactive && (file != null || !oneLine)) {
                    failure = SqlErrors.inScript(cause, failure, new Catalog(database::connection));
                }
            }
            throw withLineNumber(interactive ? 0 : statement.line(), failure);
        }
    }

    private void requireActive(int line) {
        if (cancelled) {
            throw withLineNumber(
                    line, new AgentException(ErrorKind.USAGE, "CANCELLED", "The script was interrupted.", ""));
        }
    }

    private boolean tryMerged(String merged, int firstLine, int lastLine) {
        requireActive(firstLine);
        try {
            return runner.tryWrite(merged);
        } catch (SQLException e) {
            throw withPlace(
                    firstLine == lastLine ? "line " + firstLine : "lines " + firstLine + " to " + lastLine,
                    toAgentException(e));
        }
    }

    private AgentException toAgentException(Exception failure) {
        // if the database aborted the statement, SQLite's own error says only "interrupted"
        AgentException reason = database.takeAbortReason();
        if (reason != null) {
            return reason;
        }
        return failure instanceof SQLException said ? SqlErrors.of(said) : ErrorTranslator.toAgentException(failure);
    }

    /**
     * Returns the error with the script's line number prepended, and with control characters escaped for the terminal.
     *
     * @param line the line number, or 0 if it is unknown
     */
    private AgentException withLineNumber(int line, AgentException failure) {
        return withPlace(line == 0 && file == null ? "" : "line " + line, failure);
    }

    private AgentException withPlace(String lines, AgentException failure) {
        String place = file != null ? file + ", " + lines + ": " : lines.isEmpty() || oneLine ? "" : lines + ": ";
        return new AgentException( // the error text may contain table or column names from untrusted files
                failure.kind(),
                failure.code(),
                CellText.visible(place + failure.getMessage(), true),
                CellText.visible(failure.hint().text(), true));
    }

    /** Cancels the running statement or command, if there is one. */
    public void cancel() throws SQLException {
        cancelled = true;
        commands.cancel();
        runner.cancel();
    }
}
