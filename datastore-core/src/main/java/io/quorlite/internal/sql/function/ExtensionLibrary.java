package io.quorlite.internal.sql.function;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;

/**
 * A native SQLite extension.
 *
 * @param names the functions, virtual table modules and collations that the extension adds
 * @param description identifies the extension independently of the host's architecture: by its file name, those names,
 *     and any {@code *_version()} function
 */
public record ExtensionLibrary(Path file, Set<String> names, String description) {
    private static final String NAMES =
            "SELECT name FROM pragma_function_list UNION SELECT name FROM pragma_module_list WHERE name NOT LIKE 'pragma%' UNION SELECT name FROM pragma_collation_list";

    /** Loads the extension into an empty database, to check and describe it. */
    public static ExtensionLibrary inspect(Path file) throws IOException {
        try (Connection connection = new SQLiteConfig().createConnection("jdbc:sqlite::memory:")) {
            Set<String> builtIn = texts(connection, NAMES);
            load(connection, file);
            Set<String> names = texts(connection, NAMES);
            names.removeAll(builtIn);
            StringBuilder description = new StringBuilder(
                    "extension " + String.valueOf(file.getFileName()).replaceFirst("\\..*", ""));
            for (String function : texts(connection, "SELECT name FROM pragma_function_list WHERE narg = 0")) {
                if (names.contains(function) && function.matches("\\w+_version")) {
                    texts(connection, "SELECT " + function + "()")
                            .forEach(version -> description.append(' ').append(version));
                }
            }
            return new ExtensionLibrary(file, names, description + " (" + Integer.toHexString(names.hashCode()) + ")");
        } catch (SQLException e) {
            throw new IOException("cannot load the SQLite extension " + file + ": "
                    + (Files.exists(file) ? e.getMessage() : "the file does not exist")
                    + "; install a library for this host, or remove it from the configuration");
        }
    }

    /** Loads an extension. Loading is enabled only during this call, before any client uses the connection. */
    static void load(Connection connection, Path file) throws SQLException {
        var database = connection.unwrap(SQLiteConnection.class).getDatabase();
        database.enable_load_extension(true);
        try (PreparedStatement load = connection.prepareStatement("SELECT load_extension(?)")) {
            load.setString(1, file.toAbsolutePath().toString());
            load.execute();
        } finally {
            database.enable_load_extension(false);
        }
    }

    private static Set<String> texts(Connection connection, String query) throws SQLException {
        Set<String> texts = new TreeSet<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                texts.add(String.valueOf(rows.getString(1)).toLowerCase(Locale.ROOT));
            }
        }
        return texts;
    }
}
