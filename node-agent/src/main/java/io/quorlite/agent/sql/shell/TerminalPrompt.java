package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.support.error.AgentException;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The interactive prompt, with line editing, Tab completion, history (arrow keys and Ctrl-R), and Ctrl-C to cancel a
 * statement.
 */
public final class TerminalPrompt implements Shell.Prompt, AutoCloseable {
    private static final int HISTORY_MAX = 5_000;

    /** The empty input that {@code read} returns if the user discards the current line with Ctrl-C. */
    private static final String DROPPED = "";

    /**
     * The number of consecutive terminal I/O errors after which the prompt gives up. Occasional errors are expected,
     * because Ctrl-C also kills any {@code stty} subprocess that JLine, the line editor, is running.
     */
    private static final int FAILURES_MAX = 20;

    private static final Size DEFAULT_SIZE = Size.of(80, 24);

    /** The logger of JLine, the line editor. It is turned off because its warnings are useless to users. */
    private static final Logger EDITOR = Logger.getLogger("org.jline");

    private final Terminal terminal;
    private final LineReader reader;
    private final String prompt;
    private final Attributes originalAttributes;
    private int failures;
    private int width = DEFAULT_SIZE.getColumns();

    private TerminalPrompt(Terminal terminal, LineReader reader, String prompt) {
        this.terminal = terminal;
        this.reader = reader;
        this.prompt = prompt;
        this.originalAttributes = terminal.getAttributes();
    }

    /**
     * Opens the prompt on the system terminal.
     *
     * @param history the history file, which is created readable only by its owner
     */
    public static TerminalPrompt open(Shell shell, String prompt, Path history) throws IOException {
        try {
            return ready(shell, prompt, history);
        } catch (IOError e) {
            throw new IOException("cannot open the terminal: it is not responding, or Ctrl-C was pressed", e);
        }
    }

    private static TerminalPrompt ready(Shell shell, String prompt, Path history) throws IOException {
        EDITOR.setLevel(Level.OFF);
        // JLine reinstates this SIGINT handler whenever its own is not installed. With the JVM's default handler,
        // Ctrl-C at such a moment would exit the shell.
        var unused = sun.misc.Signal.handle(new sun.misc.Signal("INT"), signal -> cancel(shell));
        Terminal terminal = TerminalBuilder.builder()
                .system(true)
                .provider(TerminalBuilder.PROP_PROVIDER_EXEC)
                // detecting grapheme support queries the terminal, and on a slow connection the reply could appear as
                // user input
                .graphemeCluster(false)
                .build();
        if (terminal.getColumns() == 0) { // serial consoles report no size
            terminal.setSize(DEFAULT_SIZE);
        }
        terminal.handle(Terminal.Signal.INT, signal -> cancel(shell));
        LineReader reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .parser(new SqlParser())
                .completer(shell.completer())
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, " ".repeat(prompt.length()) + "> ")
                .variable(LineReader.HISTORY_SIZE, HISTORY_MAX)
                .variable(LineReader.HISTORY_FILE_SIZE, HISTORY_MAX)
                .variable(LineReader.INDENTATION, 0)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.CASE_INSENSITIVE, true)
                .option(LineReader.Option.COMPLETE_MATCHER_TYPO, false)
                .option(LineReader.Option.COMPLETE_MATCHER_CAMELCASE, false)
                .build();
        if (prepareHistoryFile(history)) {
            reader.setVariable(LineReader.HISTORY_FILE, history);
        }
        return new TerminalPrompt(terminal, reader, prompt);
    }

    private static void cancel(Shell shell) {
        try {
            shell.cancel();
        } catch (SQLException e) {
            // The statement has just finished, so there is nothing to cancel.
        }
    }

    /**
     * Creates the command history file if necessary, and returns whether it is writable. If it is not, the shell does
     * not save its history.
     */
    private static boolean prepareHistoryFile(Path history) {
        try {
            Path directory = history.toAbsolutePath().getParent();
            if (directory != null && !Files.isDirectory(directory)) {
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            if (Files.notExists(history)) {
                Files.createFile(
                        history, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            return Files.isWritable(history);
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public @Nullable String read(boolean unfinished) throws IOException {
        try {
            String typed = reader.readLine(prompt + "> ");
            failures = 0;
            return typed;
        } catch (UserInterruptException e) {
            failures = 0;
            return DROPPED;
        } catch (EndOfFileException e) {
            return null;
        } catch (IOError e) {
            if (++failures > FAILURES_MAX) {
                throw new IOException("cannot read from the terminal", e);
            }
            restoreAttributes();
            return DROPPED;
        }
    }

    /** Restores the terminal's original attributes. The line editor may have been interrupted while changing them. */
    private void restoreAttributes() {
        try {
            terminal.setAttributes(originalAttributes);
        } catch (IOError e) {
            // The next terminal error triggers another attempt to restore the attributes.
        }
    }

    @Override
    public int width() {
        try {
            width = terminal.getColumns();
        } catch (IOError e) {
            // The terminal's size cannot be read, so keep the last known width.
        }
        return width;
    }

    @Override
    public void failed(AgentException failure) {
        terminal.writer().println(CellText.visible(failure.text().toString(), true));
        terminal.flush();
    }

    @Override
    public void close() throws IOException {
        terminal.close();
    }
}
