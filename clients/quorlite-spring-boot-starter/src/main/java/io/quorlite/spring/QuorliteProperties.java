package io.quorlite.spring;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.node.QuorliteNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The properties that {@code docs/reference/spring-boot-starter.md} describes. */
@ConfigurationProperties("quorlite")
record QuorliteProperties(
        @DefaultValue("true") boolean enabled,
        boolean temporary,
        @DefaultValue("") String directory,
        @DefaultValue("app") String database,
        @DefaultValue("") String name,
        @DefaultValue("") String advertise,
        boolean init,
        @DefaultValue("") String joinToken,
        int replicas,
        @DefaultValue("") String secret,
        @Nullable Duration readyTimeout,
        @DefaultValue("immediate") TransactionMode transactionMode,
        @DefaultValue Map<String, String> options,
        @DefaultValue Map<String, String> settings,
        @Nullable StartupConversion convertDates) {

    enum TransactionMode {
        DEFERRED,
        IMMEDIATE
    }

    QuorliteDataSource dataSource(QuorliteNode node, DataSourceSettings spring) {
        var source = StartFailure.naming(
                "quorlite.database", () -> node.store().databases().source(database));
        Map<String, Map<String, String>> byProperty = new TreeMap<>(spring.driverOptions());
        byProperty.put("quorlite.options", options);
        Map<String, String> driver = new HashMap<>();
        byProperty.forEach((property, values) -> {
            // Spring binds QUORLITE_OPTIONS_FOREIGN_KEYS as foreign.keys, and lists the source that prevails first.
            Map<String, String> own = new HashMap<>();
            values.forEach((key, value) ->
                    own.putIfAbsent(key.startsWith("jdbc.") ? key : key.replaceAll("[.-]", "_"), value));
            own.forEach((option, value) -> {
                if (!driver.computeIfAbsent(option, unset -> value).equals(value)) {
                    throw new StartFailure(property + "." + option
                            + " contradicts another property that sets this option of the driver; remove one of them");
                }
            });
            StartFailure.naming(property, () -> new QuorliteDataSource(source, driver));
        });
        driver.putIfAbsent("transaction_mode", transactionMode.name());
        return spring.applyTo(new QuorliteDataSource(source, driver));
    }

    QuorliteNode.Builder builder() {
        if (directory.isBlank() && !temporary) {
            throw new IllegalArgumentException(
                    "Quorlite has no data directory; set quorlite.directory, or quorlite.temporary=true in a test");
        }
        QuorliteNode.Builder node = temporary ? QuorliteNode.temporary() : QuorliteNode.builder(Path.of(directory));
        settings.forEach((key, value) -> StartFailure.naming("quorlite.settings." + key, () -> node.set(key, value)));
        if (!name.isBlank()) {
            node.name(name);
        }
        if (temporary) {
            return node;
        }
        if (!advertise.isBlank()) {
            node.advertise(advertise);
        }
        if (init) {
            node.init();
        }
        if (!joinToken.isBlank()) {
            StartFailure.naming("quorlite.join-token", () -> node.join(joinToken));
        }
        if (replicas != 0) {
            StartFailure.naming("quorlite.replicas and quorlite.secret", () -> node.replicas(replicas, secret));
        }
        return node;
    }

    /** Returns a description without the token and the secret. */
    @Override
    public String toString() {
        return "Quorlite in " + directory;
    }
}
