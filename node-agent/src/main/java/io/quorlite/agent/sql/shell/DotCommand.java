package io.quorlite.agent.sql.shell;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/**
 * A command of the SQL shell that starts with a dot, such as {@code .tables}, as in the {@code sqlite3} shell.
 *
 * @param name the name without the dot
 * @param arguments the argument synopsis that {@code .help} shows
 */
public record DotCommand(String name, String arguments, String description, Action action) {
    /** The synopsis of a command whose only argument is the rest of the line. */
    static final String QUERY = "QUERY";

    /** The implementation of a dot command. */
    @FunctionalInterface
    public interface Action {
        /**
         * Runs the command.
         *
         * @return the text to print, or an empty string
         * @throws io.quorlite.node.internal.support.error.AgentException if the arguments are invalid
         */
        String run(List<String> arguments) throws SQLException, IOException;
    }
}
