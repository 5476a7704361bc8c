package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.metadata.SqliteNames;
import java.util.Map;
import java.util.Objects;
import org.hibernate.HibernateException;
import org.hibernate.Version;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.dialect.Dialect;
import org.hibernate.engine.jdbc.dialect.internal.DialectFactoryImpl;
import org.hibernate.engine.jdbc.dialect.internal.DialectFactoryInitiator;
import org.hibernate.engine.jdbc.dialect.spi.DialectFactory;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfoSource;
import org.hibernate.service.spi.ServiceContributor;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.jspecify.annotations.Nullable;

/**
 * The selection of {@link QuorliteDialect} for this driver's connections. A {@code DialectResolver} would lose to the
 * community's resolver, depending on the order of the class path, and to the setting that names {@code SQLiteDialect}.
 */
public final class DialectSelection implements ServiceContributor {
    static final String WRONG_DIALECT = "the dialect %s would compute wrong dates and decimals on Quorlite; remove"
            + " hibernate.dialect or spring.jpa.database-platform, and allow JDBC metadata access";

    private static final String COMMUNITY = "org.hibernate.community.dialect.SQLiteDialect";

    @Override
    public void contribute(StandardServiceRegistryBuilder registry) {
        registry.addInitiator(new DialectFactoryInitiator() {
            @Override
            public DialectFactory initiateService(Map<String, Object> settings, ServiceRegistryImplementor services) {
                return new Factory();
            }
        });
    }

    private static final class Factory extends DialectFactoryImpl {
        /** Whether the database is Quorlite. Hibernate swallows a failure, and calls again without the metadata. */
        private boolean isQuorlite;

        @Override
        public Dialect buildDialect(Map<String, Object> settings, @Nullable DialectResolutionInfoSource source) {
            DialectResolutionInfo info = source == null ? null : source.getDialectResolutionInfo();
            isQuorlite |= info != null && SqliteNames.DRIVER_NAME.equals(info.getDriverName());
            if (!isQuorlite) {
                return super.buildDialect(settings, source);
            }
            requireDialect(
                    Objects.toString(settings.get("hibernate.dialect"), "").strip());
            settings.putIfAbsent("hibernate.id.optimizer.pooled.preferred", IdBlocks.class.getName());
            return QuorliteDialect.of(Objects.requireNonNull(info, "cannot read the Quorlite connection's metadata"));
        }

        private static void requireDialect(String named) {
            if (Version.getVersionString().matches("(5|6\\.[0-5])\\..*")) {
                throw new HibernateException("Quorlite's dialect needs Hibernate 6.6 or later, but this is "
                        + Version.getVersionString() + "; upgrade Hibernate");
            }
            if (!named.isEmpty() && !named.endsWith(COMMUNITY)) {
                throw new HibernateException(WRONG_DIALECT.formatted(named));
            }
            try {
                Class.forName(COMMUNITY);
            } catch (ClassNotFoundException e) {
                throw new HibernateException(
                        "Quorlite's dialect needs org.hibernate.orm:hibernate-community-dialects; add that dependency",
                        e);
            }
        }
    }
}
