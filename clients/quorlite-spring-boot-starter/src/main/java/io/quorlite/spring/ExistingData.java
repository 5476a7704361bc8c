package io.quorlite.spring;

import io.quorlite.datastore.Databases;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.internal.support.Loggers;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.node.QuorliteNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.ClassUtils;

/**
 * The guard that stops an application whose tables are in Quorlite from silently starting on another data source. This
 * is no bean condition, because only a running node knows what its cluster holds.
 */
record ExistingData(ConfigurableListableBeanFactory beans) implements InstantiationAwareBeanPostProcessor {
    private static final Logger LOG = Loggers.getLogger(ExistingData.class);
    private static final String BEAN = "dataSource";

    /** The condition that the application configures no data source of Spring Boot's. */
    static final class NoUrl implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            // A test that excludes Boot's data source wants none. A persistent node keeps providing one.
            if (context.getEnvironment().getProperty("quorlite.temporary", Boolean.class, false)
                    && ConditionEvaluationReport.get(Objects.requireNonNull(context.getBeanFactory()))
                            .getExclusions()
                            .stream()
                            .anyMatch(name -> name.endsWith(".DataSourceAutoConfiguration"))) {
                return false;
            }
            return !ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", context.getClassLoader())
                    || Stream.of("url", "hikari.jdbc-url", "jndi-name")
                            .allMatch(key -> context.getEnvironment()
                                    .getProperty("spring.datasource." + key, "")
                                    .isBlank());
        }
    }

    /** Returns the name of the configuration class that declares a bean, or an empty string. */
    static String declarer(BeanDefinition bean) {
        MethodMetadata method =
                bean instanceof AnnotatedBeanDefinition annotated ? annotated.getFactoryMethodMetadata() : null;
        return method == null ? "" : method.getDeclaringClassName();
    }

    /** Returns the URL of Spring Boot's own data source, or an empty string. */
    static String url(Environment environment) {
        return environment.getProperty(
                "spring.datasource.hikari.jdbc-url", environment.getProperty("spring.datasource.url", ""));
    }

    private static boolean isDeclaredByBoot(ConfigurableListableBeanFactory beans) {
        return beans.containsBeanDefinition(BEAN)
                && declarer(beans.getBeanDefinition(BEAN)).startsWith("org.springframework.boot.");
    }

    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
        if (!name.equals(BEAN) || !isDeclaredByBoot(beans)) {
            return null;
        }
        QuorliteNode node = beans.getBean(QuorliteNode.class);
        QuorliteProperties properties = beans.getBean(QuorliteProperties.class);
        Environment environment = beans.getBean(Environment.class);
        if (url(environment)
                .replaceFirst("\\?.*", "")
                .equals(node.store().databases().source(properties.database()).url())) {
            return null; // a pool for Quorlite's database
        }
        boolean hasTables = hasTables(node.store().databases(), properties.database());
        // The key makes the decision final, so that tables which appear later cannot take the application off its
        // database.
        Bytes decided = Bytes.utf8("quorlite/spring/other-data-source/" + properties.database());
        if (node.store()
                        .range(Op.Range.of(KeyRange.single(decided)), ReadLevel.LINEARIZABLE)
                        .join()
                        .count()
                > 0) {
            if (hasTables) {
                LOG.warn(
                        "the data source is spring.datasource.url; remove that property to use the tables in Quorlite's database {}",
                        properties.database());
            }
            return null;
        }
        if (!hasTables) {
            node.store().put(Op.Put.of(decided, Bytes.utf8("true"))).join();
            return null;
        }
        throw new StartFailure("spring.datasource configures another data source, but Quorlite's database "
                + properties.database() + " has this application's tables.\nTo keep using those tables, remove"
                + " spring.datasource.url, hikari.jdbc-url and jndi-name. To use the other data source, set"
                + " quorlite.database to an unused name.");
    }

    static boolean hasTables(Databases databases, String name) {
        try (Connection connection = new QuorliteDataSource(databases.source(name, false)).getConnection()) {
            return connection
                    .getMetaData()
                    .getTables(null, null, null, new String[] {"TABLE"})
                    .next();
        } catch (SQLException e) {
            if ("3D000".equals(e.getSQLState())) {
                return false;
            }
            throw new IllegalStateException(
                    "cannot check whether Quorlite's database " + name + " has tables; start again", e);
        }
    }
}
