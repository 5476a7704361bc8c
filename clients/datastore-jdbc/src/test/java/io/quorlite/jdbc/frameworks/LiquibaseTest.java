package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.QuorliteDataSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.logging.Level;
import java.util.logging.Logger;
import liquibase.Contexts;
import liquibase.Liquibase;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class LiquibaseTest extends FrameworkTest {
    private static final String CHANGES = """
        databaseChangeLog:
          - changeSet:
              id: 1
              author: test
              changes:
                - createTable:
                    tableName: person
                    columns:
                      - column: {name: id, type: integer, autoIncrement: true, constraints: {primaryKey: true}}
                      - column: {name: name, type: varchar(50), constraints: {nullable: false}}
                - createIndex: {tableName: person, indexName: by_name, columns: [{column: {name: name}}]}
                - insert: {tableName: person, columns: [{column: {name: name, value: a}}]}
          - changeSet:
              id: 2
              author: test
              changes:
                - addColumn: {tableName: person, columns: [{column: {name: age, type: int}}]}
                - renameColumn: {tableName: person, oldColumnName: name, newColumnName: label, columnDataType: varchar(50)}
        """;

    private static final Logger LOGGER = Logger.getLogger("liquibase");

    @BeforeAll
    static void beQuiet() {
        LOGGER.setLevel(Level.WARNING);
    }

    @Test
    void appliesChangeSetsOnce(@TempDir Path temp) throws Exception {
        Files.writeString(temp.resolve("changes.yaml"), CHANGES);
        try (Connection connection = new QuorliteDataSource(database(temp)).getConnection()) {
            JdbcConnection wrapped = new JdbcConnection(connection);
            try (Liquibase liquibase = new Liquibase(
                    "changes.yaml",
                    new DirectoryResourceAccessor(temp),
                    DatabaseFactory.getInstance().findCorrectDatabaseImplementation(wrapped))) {
                liquibase.update(new Contexts());
                liquibase.update(new Contexts());
                connection.setAutoCommit(true);
                try (Statement statement = connection.createStatement();
                        ResultSet rows = statement.executeQuery("SELECT id, label FROM person WHERE age IS NULL")) {
                    assertThat(rows.next()).isTrue();
                    assertThat(rows.getString(1) + rows.getString(2)).isEqualTo("1a");
                }
                assertThat(liquibase.listUnrunChangeSets(new Contexts(), null)).isEmpty();
            }
        }
    }
}
