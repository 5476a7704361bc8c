package io.quorlite.agent.sql.shell;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** The transactions of an import. If the user has a transaction open, they are savepoints in it. */
record ImportTransactions(Connection connection) {
    /** Statements that run together. */
    interface Work {
        void run() throws SQLException, IOException;
    }

    /** Runs {@code work}, and commits its changes unless it fails. */
    void atomically(Work work) throws SQLException, IOException {
        run(work, true);
    }

    /** Runs {@code work}, and always rolls its changes back. */
    void tentatively(Work work) throws SQLException, IOException {
        run(work, false);
    }

    private void run(Work work, boolean commit) throws SQLException, IOException {
        boolean own = begin();
        boolean committed = false;
        try {
            work.run();
            if (commit) {
                execute(own ? "COMMIT" : "RELEASE import");
                committed = true;
            }
        } finally {
            if (!committed && own) {
                cleanUp("ROLLBACK");
            } else if (!committed) {
                cleanUp("ROLLBACK TO import");
                cleanUp("RELEASE import");
            }
        }
    }

    /** Begins a transaction and returns true or, if one is already open, sets a savepoint and returns false. */
    private boolean begin() throws SQLException {
        try {
            execute("BEGIN");
            return true;
        } catch (SQLException e) {
            execute("SAVEPOINT import");
            return false;
        }
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Runs a statement after a failure. Ignores its error, so that the original failure is reported. */
    void cleanUp(String sql) {
        try {
            execute(sql);
        } catch (SQLException e) {
            // The transaction has already been rolled back, or the connection is lost.
        }
    }
}
