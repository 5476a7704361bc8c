package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.jdbc.internal.metadata.SqliteNames;
import java.sql.SQLException;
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
    static final String COMMUNITY = "org.hibernate.community.dialect.SQLiteDialect";

    @Override
    public void contribute(StandardServiceRegistryBuilder registry) {
        registry.addInitiator(new DialectFactoryInitiator() {
            @Override
            public DialectFactory initiateService(Map<String, Object> settings, ServiceRegistryImplementor services) {
                return new Factory();
            }
        });
    }

    static boolean isHibernateTooOld() {
        return Version.getVersionString().matches("(5|6\\.[0-5])\\..*");
    }

    private static final class Factory extends DialectFactoryImpl {
        @Override
        public Dialect buildDialect(Map<String, Object> settings, @Nullable DialectResolutionInfoSource source) {
            DialectResolutionInfo info = source == null ? null : source.getDialectResolutionInfo();
            if (info == null || !SqliteNames.DRIVER_NAME.equals(info.getDriverName())) {
                return super.buildDialect(settings, source);
            }
            String named =
                    Objects.toString(settings.get("hibernate.dialect"), "").strip();
            if (isHibernateTooOld() || !(named.isEmpty() || named.endsWith(COMMUNITY))) {
                System.getLogger(DialectSelection.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "Quorlite's dialect is not in use, so date expressions can be wrong and constraints missing;"
                                        + " use Hibernate 6.6 or later, and do not set hibernate.dialect");
                return super.buildDialect(settings, source);
            }
            try {
                Class.forName(COMMUNITY);
                settings.putIfAbsent("hibernate.id.optimizer.pooled.preferred", IdBlocks.class.getName());
                return QuorliteDialect.of(
                        info,
                        info.getDatabaseMetadata()
                                .getConnection()
                                .unwrap(SessionConnection.class)
                                .dates());
            } catch (ClassNotFoundException e) {
                throw new HibernateException(
                        "Quorlite's dialect needs org.hibernate.orm:hibernate-community-dialects; add that dependency",
                        e);
            } catch (SQLException e) {
                throw new HibernateException("cannot read the date_class of the Quorlite connection", e);
            }
        }
    }
}
