package io.quorlite.jdbc.session.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import org.junit.jupiter.api.Test;

class SqlTextTest {
    @Test
    void queryThatOptimizesIsNotReadOnly() {
        assertThat(
                        SqlText.split(
                                "SELECT optimize(f) FROM f; SELECT * FROM pragma_optimize(2); SELECT optimize, 'optimize()' FROM t"))
                .extracting(SqlText::onlyReads)
                .containsExactly(false, false, true);
    }

    @Test
    void splitsAtSemicolonsOutsideQuotesAndComments() {
        assertThat(SqlText.split("select ';' ; select \"a;b\", [c;d], `e;f` -- ;\n; /* ; */ select 'it''s;' ;;"))
                .extracting(SqlText::sql)
                .containsExactly("select ';'", "select \"a;b\", [c;d], `e;f`", "select 'it''s;'");
    }

    @Test
    void cachesSplitResult() {
        List<SqlText> first = SqlText.split("SELECT 'Aa'");
        assertThat(SqlText.split("SELECT " + "'Aa'".strip())).isSameAs(first);
        assertThat("SELECT 'BB'").as("another in its place").hasSameHashCodeAs("SELECT 'Aa'");
        assertThat(SqlText.split("SELECT 'BB'")).extracting(SqlText::sql).containsExactly("SELECT 'BB'");
        assertThat(SqlText.split("SELECT 'Aa'")).isEqualTo(first);
    }

    @Test
    void treatsTriggerAsOneStatement() {
        String trigger = "CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN"
                + " UPDATE a SET b = CASE WHEN b THEN 1 ELSE 2 END; DELETE FROM c; END";
        assertThat(SqlText.split(trigger + "; SELECT 1; " + trigger))
                .extracting(SqlText::sql)
                .containsExactly(trigger, "SELECT 1", trigger);
        assertThat(SqlText.split("CREATE TABLE trigger_log(a); SELECT 1")).hasSize(2);
    }

    @Test
    void detectsStatementVerb() {
        assertThat(SqlText.split("with x as (select 1), y(insert_) as (values(2)) insert into t select * from x;/*"
                        + " first */ Replace into t values (1); update t set a = 1; with x as (select 1)"
                        + " select * from x"))
                .extracting(SqlText::verb, SqlText::inserts)
                .containsExactly(
                        tuple("INSERT", true), tuple("REPLACE", true), tuple("UPDATE", false), tuple("SELECT", false));
    }

    @Test
    void detectsReadOnlyStatements() {
        assertThat(SqlText.split("select 1; values (1); with x as (select 1) select 1; explain delete from t;"
                        + "pragma main.table_info(t)"))
                .allMatch(SqlText::onlyReads);
        assertThat(SqlText.split("with x as (select 1) delete from t; pragma user_version = 1; pragma table = x; begin;"
                        + "create table select_(a)"))
                .noneMatch(SqlText::onlyReads);
    }

    @Test
    void unterminatedQuoteOrCommentExtendsToEnd() {
        assertThat(SqlText.split("select 'a; select 2"))
                .extracting(SqlText::sql)
                .containsExactly("select 'a; select 2");
        assertThat(SqlText.split(" -- nothing\n /* at all")).isEmpty();
    }
}
