package io.quorlite.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.Loggers;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.locks.Locks;
import io.quorlite.node.QuorliteNode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * The beans of an embedded node. Beans of the type {@code Consumer<QuorliteNode.Builder>} can add settings and SQL
 * functions.
 */
@AutoConfiguration(
        beforeName = {
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"
        })
@ConditionalOnProperty(name = "quorlite.enabled", matchIfMissing = true)
@EnableConfigurationProperties(QuorliteProperties.class)
public final class QuorliteAutoConfiguration {
    private static final Logger LOG = Loggers.getLogger(QuorliteAutoConfiguration.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
    private static final String RAFT_LOGGER = "io.quorlite.sofajraft";

    QuorliteAutoConfiguration() {}

    /** Starts the node, and waits for a quorum, because other beans use the database while they are created. */
    @Bean
    @ConditionalOnMissingBean
    QuorliteNode quorliteNode(
            QuorliteProperties properties,
            ObjectProvider<Consumer<QuorliteNode.Builder>> customizers,
            ObjectProvider<LoggingSystem> logging,
            ApplicationEventPublisher events,
            Environment environment)
            throws Exception {
        logging.ifUnique(QuorliteAutoConfiguration::silenceRaftLibrary);

        // Spring's own shutdown hook waits for the start, so an instance without a quorum would ignore SIGTERM.
        Thread abort = new Thread(Thread.currentThread()::interrupt, "quorlite-abort-start");
        Runtime.getRuntime().addShutdownHook(abort);
        try {
            QuorliteNode.Builder builder = properties.builder();
            customizers.orderedStream().forEach(customizer -> customizer.accept(builder));
            QuorliteNode node = builder.start();
            try {
                awaitReady(node, properties.readyTimeout());
                if (properties.convertDates() != null) {
                    properties.convertDates().run(node.store(), properties, environment);
                }
            } catch (Exception e) {
                node.close();
                throw e;
            }
            var unused = node.terminated().whenComplete((closed, failure) -> {
                if (failure != null) {
                    AvailabilityChangeEvent.publish(events, failure, LivenessState.BROKEN);
                }
            });
            return node;
        } catch (IOException | IllegalArgumentException | TimeoutException e) {
            throw StartFailure.of(e);
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(abort);
            } catch (IllegalStateException exiting) {
                LOG.debug("the JVM is exiting", exiting);
            }
        }
    }

    /** Turns off SOFAJRaft's log of every failed call, unless the application has set a level for that logger. */
    private static void silenceRaftLibrary(LoggingSystem logging) {
        LoggerConfiguration logger = logging.getLoggerConfiguration(RAFT_LOGGER);
        if (logger == null || logger.getConfiguredLevel() == null) {
            logging.setLogLevel(RAFT_LOGGER, LogLevel.OFF);
        }
    }

    private static void awaitReady(QuorliteNode node, @Nullable Duration timeout) throws Exception {
        while (true) {
            try {
                node.awaitReady(timeout == null ? LOG_INTERVAL : timeout);
                return;
            } catch (TimeoutException e) {
                if (timeout != null) {
                    throw e;
                }
                LOG.warn("the application is waiting for Quorlite: {}", e.getMessage());
            }
        }
    }

    @Bean
    @Conditional(ExistingData.NoUrl.class)
    @ConditionalOnMissingBean(
            value = DataSource.class,
            type = {
                "org.springframework.boot.autoconfigure.jdbc.JdbcConnectionDetails",
                "org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails"
            })
    QuorliteDataSource dataSource(QuorliteNode node, QuorliteProperties properties, Environment environment) {
        QuorliteDataSource source = properties.dataSource(node, new DataSourceSettings(environment));
        if (DateFormCheck.appliesTo(node.store(), properties.database())) {
            DateFormCheck.require(source);
        }
        return source;
    }

    @Bean
    static ExistingData quorliteExistingData(ConfigurableListableBeanFactory beans) {
        return new ExistingData(beans);
    }

    @Bean
    @ConditionalOnMissingBean
    Locks quorliteLocks(QuorliteNode node) {
        return Locks.of(node.store());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    static class Boot3Health {
        @Bean
        org.springframework.boot.actuate.health.HealthIndicator quorliteHealthIndicator(QuorliteNode node) {
            return () -> {
                NodeHealth health = NodeHealth.of(node.store());
                return org.springframework.boot.actuate.health.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @ConditionalOnMissingClass("org.springframework.boot.actuate.health.HealthIndicator")
    static class Boot4Health {
        @Bean
        org.springframework.boot.health.contributor.HealthIndicator quorliteHealthIndicator(QuorliteNode node) {
            return () -> {
                NodeHealth health = NodeHealth.of(node.store());
                return org.springframework.boot.health.contributor.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {
        @Bean
        MeterBinder quorliteMeters(QuorliteNode node) {
            return new NodeMeters(MemberStore.of(node.store()));
        }
    }
}
