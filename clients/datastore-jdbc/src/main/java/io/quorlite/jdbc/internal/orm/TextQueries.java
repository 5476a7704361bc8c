package io.quorlite.jdbc.internal.orm;

import static io.quorlite.jdbc.internal.SpringDataSql.translate;

import java.util.Optional;
import java.util.function.Function;
import org.springframework.data.domain.Sort;
import org.springframework.data.relational.core.dialect.Dialect;
import org.springframework.data.relational.core.dialect.RenderContextFactory;
import org.springframework.data.relational.core.sql.Select;
import org.springframework.data.relational.core.sql.render.SelectRenderContext;
import org.springframework.data.relational.core.sql.render.SqlRenderer;

/**
 * The hook that applies {@link io.quorlite.jdbc.internal.SpringDataSql} to the queries that Spring Data JDBC generates.
 *
 * <p>Spring Data lets a dialect only append to the select list and to the whole query. So this class turns the clauses
 * between those two places into a comment, and appends their translation.
 */
final class TextQueries implements SelectRenderContext {
    private final SelectRenderContext standard;
    private final SqlRenderer renderer;

    /** @param untranslated the dialect without this class */
    TextQueries(Dialect untranslated) {
        standard = untranslated.getSelectContext();
        renderer = SqlRenderer.create(new RenderContextFactory(untranslated).createRenderContext());
    }

    /** Returns the translation of the SQL after the select list, or nothing if that SQL needs none. */
    private Optional<String> translated(Select query) {
        String sql = renderer.render(query);
        String clauses = sql.substring(Math.max(0, sql.indexOf(" FROM ")));
        return Optional.of(translate(clauses)).filter(translation -> !translation.equals(clauses));
    }

    @Override
    public Function<Select, String> afterSelectList() {
        return query -> translated(query).isPresent() ? " /*" : "";
    }

    @Override
    public Function<Select, CharSequence> afterOrderBy(boolean hasOrderBy) {
        return query -> translated(query)
                .<CharSequence>map(clauses -> " */" + clauses)
                .orElseGet(() -> standard.afterOrderBy(hasOrderBy).apply(query));
    }

    @Override
    public String evaluateOrderByNullHandling(Sort.NullHandling nulls) {
        return standard.evaluateOrderByNullHandling(nulls);
    }
}
