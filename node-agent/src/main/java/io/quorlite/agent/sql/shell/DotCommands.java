package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The SQL shell's commands that start with a dot, such as {@code .tables}: the built-in ones and those that the
 * {@link Database} adds.
 */
final class DotCommands {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)");

    private final List<DotCommand> commands = new ArrayList<>();
    private final Catalog catalog;
    private volatile @Nullable CsvImport csvImport; // the latest import
    private ShellSettings settings;
    private boolean quitRequested;

    /** @param shellCommands the commands that need the shell's input or output */
    DotCommands(Database database, ShellSettings settings, List<DotCommand> shellCommands) {
        this.catalog = new Catalog(database::connection);

        this.settings = settings;
        add("help", "", "lists these commands", arguments -> help());
        add("tables", "", "lists tables and views", arguments -> String.join("\n", catalog.tables()));
        add("schema", "[TABLE]", "shows the CREATE statements", this::schema);
        add("mode", "[MODE]", "sets the output format: table, csv, json or line", this::mode);
        add("headers", "on|off", "shows or hides column names", this::headers);
        add("width", "N", "truncates table cells to N characters; 0 for no limit", this::width);
        add("import", "FILE TABLE", "imports a CSV file; .import alone lists its options", arguments -> {
            CsvImport begun = new CsvImport(database.connection(), database.transactionBytesMax());
            csvImport = begun;
            return begun.run(arguments);
        });
        commands.addAll(shellCommands);
        commands.addAll(database.commands());
        add("quit", "", "exits the shell (or press Ctrl-D)", arguments -> {
            quitRequested = true;
            return "";
        });
    }

    /** Cancels a running {@code .import} command. May be called from any thread. */
    void cancel() {
        CsvImport latest = csvImport;
        if (latest != null) {
            latest.cancel();
        }
    }

    private void add(String name, String arguments, String description, DotCommand.Action action) {
        commands.add(new DotCommand(name, arguments, description, action));
    }

    List<String> names() {
        return commands.stream().map(command -> "." + command.name()).toList();
    }

    ShellSettings settings() {
        return settings;
    }

    void lineWidth(int columns) {
        settings = settings.withLineWidth(columns);
    }

    boolean isQuitRequested() {
        return quitRequested;
    }

    /** Runs a dot command and returns the text to print. */
    String run(String line) throws SQLException, IOException {
        List<String> words = words(line);
        String name = words.get(0).substring(1).toLowerCase(Locale.ROOT);
        if (String.join(" ", words).equalsIgnoreCase(".dbconfig defensive off")) {
            return ""; // the first line of sqlite3's .recover; writable_schema needs no such switch here
        }
        String known = name.equals("exit") || name.equals("q") ? "quit" : name;
        for (DotCommand command : commands) {
            if (command.name().equals(known)) {
                return command.action()
                        .run(
                                command.arguments().equals(DotCommand.QUERY)
                                        ? List.of(line.substring(words.get(0).length()))
                                        : words.subList(1, words.size()));
            }
        }
        String hint = name.equals("separator")
                ? ".import detects the separator; to name one, use .import --colsep CHAR"
                : "See: .help";
        throw new AgentException(ErrorKind.USAGE, "NO_COMMAND", "Unknown command " + words.get(0) + ".", hint);
    }

    /** Splits a line into words, honouring quotes and ignoring trailing semicolons. */
    private static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher word = WORD.matcher(line.replaceFirst("[;\\s]+$", ""));
        while (word.find()) {
            words.add(word.group(1) != null ? word.group(1) : word.group(2) != null ? word.group(2) : word.group(3));
        }
        return words.isEmpty() ? List.of(".") : words;
    }

    private String help() {
        int width = commands.stream()
                .mapToInt(
                        command -> command.name().length() + command.arguments().length())
                .max()
                .orElse(0);
        StringBuilder text = new StringBuilder("A statement ends with a semicolon and may span several lines.");
        for (DotCommand command : commands) {
            String typed = command.name() + " " + command.arguments();
            text.append("\n.")
                    .append(typed)
                    .append(" ".repeat(width + 3 - typed.length()))
                    .append(command.description());
        }
        return text.toString();
    }

    private String schema(List<String> arguments) throws SQLException {
        String table = arguments.isEmpty() ? "" : arguments.get(0);
        List<String> statements = catalog.schema(table);
        if (statements.isEmpty() && !table.isEmpty()) {
            throw new AgentException(
                    ErrorKind.USAGE, "NO_TABLE", "Table " + table + " does not exist.", "See: .tables");
        }
        return String.join("\n", statements.stream().map(sql -> sql + ";").toList());
    }

    private String mode(List<String> arguments) {
        if (arguments.isEmpty()) {
            return settings.mode().word();
        }
        settings = settings.with(Mode.parse(arguments.get(0)));
        return "";
    }

    private String headers(List<String> arguments) {
        String word = arguments.isEmpty() ? "" : arguments.get(0).toLowerCase(Locale.ROOT);
        if (!word.equals("on") && !word.equals("off")) {
            throw new AgentException(ErrorKind.USAGE, ".headers takes on or off");
        }
        settings = settings.withHeaders(word.equals("on"));
        return "";
    }

    private String width(List<String> arguments) {
        try {
            int width = Integer.parseInt(arguments.isEmpty() ? "" : arguments.get(0));
            settings = settings.withCellWidth(width <= 0 ? 0 : Math.max(4, width));
            return "";
        } catch (NumberFormatException e) {
            throw new AgentException(ErrorKind.USAGE, ".width takes a number of characters");
        }
    }
}
