package io.quorlite.jdbc.internal.orm;

import java.util.List;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.query.sqm.produce.function.internal.PatternRenderer;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.spi.SqlAppender;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.jspecify.annotations.Nullable;

/**
 * An SQL fragment that replaces one of Hibernate's expressions.
 *
 * @param pattern the SQL, in which {@code ?1} stands for the first argument
 * @param kind the kind of the resulting date; null if the result is not a date
 */
record SqlTemplate(
        String pattern,
        List<? extends SqlAstNode> arguments,
        @Nullable DateKind kind) implements SelfRenderingExpression {

    static SqlTemplate of(String pattern, SqlAstNode... arguments) {
        return new SqlTemplate(pattern, List.of(arguments), null);
    }

    SqlTemplate yielding(DateKind result) {
        return new SqlTemplate(pattern, arguments, result);
    }

    @Override
    public void renderToSql(SqlAppender sql, SqlAstTranslator<?> translator, SessionFactoryImplementor factory) {
        new PatternRenderer(pattern).render(sql, arguments, translator);
    }

    @Override
    public @Nullable JdbcMappingContainer getExpressionType() {
        return null;
    }
}
