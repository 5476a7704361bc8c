package io.quorlite.jdbc.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.session.internal.SqlText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A corpus of SQL scripts that cover many SQLite features. Their results and errors must match plain SQLite's. */
public abstract class CorpusContract {
    @TempDir
    Path directory;

    /** Returns an empty database, as seen from one or more members. The scripts run on the first. */
    protected abstract List<SessionSource> members() throws Exception;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter",
                "common-tables",
                "constraints",
                "deferred-keys",
                "foreign-keys",
                "full-text",
                "functions",
                "generated-columns",
                "indexes",
                "json",
                "queries",
                "returning",
                "transactions",
                "triggers",
                "upserts",
                "values",
                "views",
                "windows"
            })
    void resultsMatchSqlite(String script) throws Exception {
        List<SessionSource> members = members();
        try (SqliteComparison both = new SqliteComparison(members.get(0).open(), directory.resolve("plain.db"))) {
            StringBuilder differences = new StringBuilder();
            for (SqlText statement : SqlText.split(text(script))) {
                differences.append(both.difference(statement.sql()));
            }
            assertThat(differences).isEmpty();
            for (SessionSource member : members) {
                try (Session reading = member.open()) {
                    both.compareTables(reading);
                }
            }
        }
    }

    private static String text(String script) throws IOException {
        try (InputStream in = CorpusContract.class.getResourceAsStream("corpus/" + script + ".sql")) {
            if (in == null) {
                throw new IOException("no script " + script);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
