package io.quorlite.spring;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.QuorliteDriver;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The properties below {@code spring.datasource}, applied to the starter's data source, which has no pool. One table
 * decides whether a property is honoured, is harmless, or stops the start. A pool's property that the table lacks stops
 * the start, so a property of a newer pool is never ignored.
 */
final class DataSourceSettings {
    private static final String PREFIX = "spring.datasource";

    private enum Effect {
        AUTO_COMMIT,
        READ_ONLY,
        INIT_SQL,
        INIT_SQL_LIST,
        DRIVER_OPTIONS,
        HARMLESS,
        REFUSED
    }

    /** @param values a pattern for the values that have the effect; the starter refuses all other values */
    private record Rule(String name, Effect effect, String values) {}

    private static final String ANY = "(?s).*";

    /** The rules by {@link #uniform} name. A name also covers the properties below it, unless a longer name does. */
    private static final Map<String, Rule> RULES = new HashMap<>();

    static {
        add(Effect.AUTO_COMMIT, ANY, "hikari.auto-commit tomcat.default-auto-commit dbcp2.default-auto-commit");
        add(Effect.READ_ONLY, ANY, "hikari.read-only tomcat.default-read-only dbcp2.default-read-only");
        add(Effect.INIT_SQL, ANY, "hikari.connection-init-sql tomcat.init-sql");
        add(Effect.INIT_SQL_LIST, ANY, "dbcp2.connection-init-sqls");
        add(Effect.DRIVER_OPTIONS, ANY, "hikari.data-source-properties tomcat.db-properties");
        add(Effect.REFUSED, ANY, "url jndi-name xa hikari tomcat dbcp2 oracleucp");

        // These values describe what the data source does anyway.
        add(Effect.HARMLESS, QuorliteDriver.class.getName(), """
            driver-class-name hikari.driver-class-name tomcat.driver-class-name dbcp2.driver-class-name""");
        add(Effect.HARMLESS, "(com.zaxxer.hikari|org.apache.(tomcat.jdbc|commons.dbcp2)|oracle.ucp)\\..*", "type");
        add(Effect.HARMLESS, "(?i)none", "embedded-database-connection");
        add(Effect.HARMLESS, "(?i)main", "hikari.schema dbcp2.default-schema");
        add(Effect.HARMLESS, "(?i)true", "tomcat.rollback-on-return dbcp2.rollback-on-return");
        add(Effect.HARMLESS, "(?i)false", "tomcat.commit-on-return oracleucp.commit-on-connection-return");

        // A serializable transaction satisfies every isolation level, and an embedded node has no login.
        addHarmless("hikari", "transaction-isolation username password");
        addHarmless("tomcat", "default-transaction-isolation username password");
        addHarmless("dbcp2", "default-transaction-isolation username password");
        addHarmless("oracleucp", "user password");

        // These properties size, name, check or monitor a pool.
        addHarmless("hikari", """
            allow-pool-suspension connection-test-query connection-timeout health-check-properties idle-timeout
            initialization-fail-timeout isolate-internal-queries keepalive-time leak-detection-threshold login-timeout
            max-lifetime maximum-pool-size minimum-idle pool-name register-mbeans validation-timeout""");
        addHarmless("tomcat", """
            abandon-when-percentage-full fair-queue initial-size jmx-enabled log-abandoned log-validation-errors
            login-timeout max-active max-age max-idle max-wait min-evictable-idle-time-millis min-idle name
            num-tests-per-eviction-run remove-abandoned remove-abandoned-timeout suspect-timeout test-on-borrow
            test-on-connect test-on-return test-while-idle time-between-eviction-runs-millis validation-interval
            validation-query validation-query-timeout""");
        addHarmless("dbcp2", """
            duration-between-eviction-runs fast-fail-validation initial-size jmx-name lifo log-abandoned
            log-expired-connections login-timeout max-conn-lifetime-millis max-idle max-open-prepared-statements
            max-total max-wait-millis min-evictable-idle-time-millis min-idle num-tests-per-eviction-run
            pool-prepared-statements remove-abandoned-on-borrow remove-abandoned-on-maintenance
            remove-abandoned-timeout soft-min-evictable-idle-time-millis test-on-borrow test-on-create test-on-return
            test-while-idle time-between-eviction-runs-millis validation-query validation-query-timeout""");
        addHarmless("oracleucp", """
            connection-pool-name connection-wait-duration connection-wait-timeout inactive-connection-timeout
            initial-pool-size login-timeout max-connection-reuse-count max-connection-reuse-time max-idle max-idle-time
            max-pool-size max-statements min-idle min-pool-size sql-for-validate-connection timeout-check-interval
            validate-connection-on-borrow""");
    }

    private final Map<Effect, Boolean> flags = new TreeMap<>();
    private final List<String> initSql = new ArrayList<>();
    private final Map<String, Map<String, String>> driverOptions = new TreeMap<>();

    private static void add(Effect effect, String values, String names) {
        for (String name : names.split("\\s+")) {
            RULES.put(uniform(name), new Rule(name, effect, values));
        }
    }

    private static void addHarmless(String pool, String names) {
        add(Effect.HARMLESS, ANY, names.replaceAll("\\S+", pool + ".$0"));
    }

    /** Returns the form that all spellings of a property share, including those of environment variables. */
    private static String uniform(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    /**
     * Reads the application's properties.
     *
     * @throws StartFailure if the data source cannot honour a property, or if two pools' properties conflict
     */
    DataSourceSettings(Environment environment) {
        Binder binder = Binder.get(environment);
        Map<String, Rule> honoured = new TreeMap<>();
        Set<String> refused = new TreeSet<>();
        binder.bind(PREFIX, Bindable.mapOf(String.class, String.class))
                .orElse(Map.of())
                .forEach((key, value) -> {
                    int length = nameLength(key);
                    if (length < 0 || value.isBlank()) {
                        return; // A key without a rule is a name, a login, or a property of the application's second
                        // data source.
                    }
                    Rule rule = Objects.requireNonNull(RULES.get(uniform(key.substring(0, length))));
                    String name = PREFIX + "." + rule.name();
                    if (rule.effect() == Effect.DRIVER_OPTIONS && length < key.length()) {
                        driverOptions
                                .computeIfAbsent(name, unset -> new LinkedHashMap<>())
                                .put(key.substring(length + 1), value);
                    } else if (rule.effect() != Effect.REFUSED
                            && rule.effect() != Effect.DRIVER_OPTIONS
                            && value.strip().matches(rule.values())) {
                        honoured.put(name, rule);
                    } else {
                        refused.add(PREFIX + "." + key);
                    }
                });
        if (!refused.isEmpty()) {
            throw new StartFailure("the starter's data source cannot honour " + String.join(", ", refused)
                    + ", because it connects to the embedded node without a pool.\nRemove each of these properties."
                    + " To use a pool or another database instead, set spring.datasource.url, with"
                    + " spring-boot-starter-jdbc on the class path.");
        }
        honoured.forEach((name, rule) -> read(binder, name, rule.effect()));
    }

    /** Returns the length of the longest rule name that covers a key, or -1 if no rule does. */
    private static int nameLength(String key) {
        int end = key.length();
        while (end >= 0 && !RULES.containsKey(uniform(key.substring(0, end)))) {
            end = key.lastIndexOf('.', end - 1);
        }
        return end;
    }

    /** Binds a property by its canonical name, so that Spring chooses among its spellings and sources. */
    private void read(Binder binder, String name, Effect effect) {
        switch (effect) {
            case AUTO_COMMIT, READ_ONLY ->
                binder.bind(name, Boolean.class).ifBound(value -> {
                    if (!flags.computeIfAbsent(effect, unset -> value).equals(value)) {
                        throw new StartFailure(name + " contradicts the same property of another pool below " + PREFIX
                                + "; remove one of them");
                    }
                });
            case INIT_SQL -> binder.bind(name, String.class).ifBound(initSql::add);
            case INIT_SQL_LIST ->
                binder.bind(name, Bindable.listOf(String.class)).ifBound(initSql::addAll);
            case DRIVER_OPTIONS, HARMLESS, REFUSED -> {}
        }
    }

    /** Returns the driver's options, by the name of the property that holds them, in the order of their precedence. */
    Map<String, Map<String, String>> driverOptions() {
        return driverOptions;
    }

    /** Returns the names of the pools' properties that hold options of the driver. */
    static List<String> driverOptionProperties() {
        return RULES.values().stream()
                .filter(rule -> rule.effect() == Effect.DRIVER_OPTIONS)
                .map(rule -> PREFIX + "." + rule.name())
                .toList();
    }

    /** Returns a data source whose connections have these settings. */
    QuorliteDataSource applyTo(QuorliteDataSource source) {
        return source.initializing(connection -> {
            for (String sql : initSql) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(sql);
                }
            }
            if (flags.getOrDefault(Effect.READ_ONLY, false)) {
                connection.setReadOnly(true);
            }
            if (!flags.getOrDefault(Effect.AUTO_COMMIT, true)) {
                connection.setAutoCommit(false);
            }
        });
    }
}
