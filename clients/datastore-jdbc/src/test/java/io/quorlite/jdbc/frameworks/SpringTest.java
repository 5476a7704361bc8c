package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.FailingDatabase;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

public class SpringTest extends FrameworkTest {
    private FailingDatabase failing;
    private DataSource database;
    private JdbcTemplate template;

    @BeforeEach
    void create(@TempDir Path temp) {
        failing = new FailingDatabase(database(temp));
        database = new QuorliteDataSource(failing);
        template = new JdbcTemplate(database);
        template.execute("CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE)");
    }

    private int count() {
        Integer count = template.queryForObject("SELECT count(*) FROM t", Integer.class);
        return count == null ? -1 : count;
    }

    @Test
    void insertsReadsAndTranslatesFailures() {
        assertThat(template.update("INSERT INTO t(name) VALUES (?)", "a")).isOne();
        Number id = new SimpleJdbcInsert(database)
                .withTableName("t")
                .usingGeneratedKeyColumns("id")
                .executeAndReturnKey(Map.of("name", "b"));
        assertThat(id.longValue()).isEqualTo(2);
        assertThat(template.batchUpdate(
                        "INSERT INTO t(name) VALUES (?)", List.of(new Object[] {"c"}, new Object[] {"d"})))
                .containsExactly(1, 1);
        assertThat(template.queryForList("SELECT name FROM t ORDER BY id", String.class))
                .containsExactly("a", "b", "c", "d");

        assertThatThrownBy(() -> template.update("INSERT INTO t(name) VALUES ('a')"))
                .isInstanceOf(DuplicateKeyException.class);
        assertThatThrownBy(() ->
                        template.batchUpdate("INSERT INTO t(name) VALUES (?)", List.<Object[]>of(new Object[] {"a"})))
                .isInstanceOf(DuplicateKeyException.class);
        assertThatThrownBy(() -> template.update("INSERT INTO t(name) VALUES (NULL)"))
                .isInstanceOf(DataIntegrityViolationException.class);
        assertThatThrownBy(() -> template.queryForList("SELECT nothing FROM t"))
                .isInstanceOf(BadSqlGrammarException.class);
    }

    @Test
    void managesTransactions() {
        JdbcTransactionManager manager = new JdbcTransactionManager(database);
        TransactionTemplate writing = new TransactionTemplate(manager);
        writing.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        writing.setTimeout(30);
        TransactionTemplate nested = new TransactionTemplate(manager);
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        writing.executeWithoutResult(outer -> {
            template.update("INSERT INTO t(name) VALUES ('a')");
            nested.executeWithoutResult(inner -> {
                template.update("INSERT INTO t(name) VALUES ('b')");
                inner.setRollbackOnly();
            });
        });
        assertThat(count()).isOne();

        TransactionTemplate reading = new TransactionTemplate(manager);
        reading.setReadOnly(true);
        assertThat(reading.<Integer>execute(status -> count())).isOne();

        failing.failNext("commit", Condition.CONFLICT);
        assertThatThrownBy(() -> writing.executeWithoutResult(status -> template.update("DELETE FROM t")))
                .isInstanceOf(ConcurrencyFailureException.class);
        assertThat(count()).isOne();
    }
}
