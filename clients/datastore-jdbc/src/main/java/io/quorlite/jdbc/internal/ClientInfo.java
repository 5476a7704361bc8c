package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import java.sql.ClientInfoStatus;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The client info properties that control how a connection's transactions begin, set by {@code setClientInfo()} or the
 * URL. {@code readLevel} is {@code linearizable}, {@code session} or {@code stale}; {@code transactionMode} is
 * {@code deferred} or {@code immediate}.
 */
public final class ClientInfo {
    public static final String READ_LEVEL = "readLevel";
    public static final String TRANSACTION_MODE = "transactionMode";

    private final TransactionState transactionState;

    ClientInfo(TransactionState transactionState) {
        this.transactionState = transactionState;
    }

    /**
     * Returns the transaction settings {@code next} with one client info property changed. A null or empty value
     * selects the property's default.
     *
     * @throws IllegalArgumentException if the name or value is unknown
     */
    public static Transaction with(Transaction next, String name, @Nullable String value) {
        String word = value == null ? "" : value.toLowerCase(Locale.ROOT);
        if (name.equals(READ_LEVEL)) {
            ReadLevel reads = switch (word) {
                case "", "linearizable" -> ReadLevel.LINEARIZABLE;
                case "session" -> ReadLevel.SESSION;
                case "stale" -> ReadLevel.STALE;
                default ->
                    throw new IllegalArgumentException(
                            "readLevel must be linearizable, session or stale, not \"" + value + "\"");
            };
            return next.reads(reads);
        }
        if (name.equals(TRANSACTION_MODE)) {
            return switch (word) {
                case "", "deferred" -> next.immediate(false);
                case "immediate" -> next.immediate(true);
                default ->
                    throw new IllegalArgumentException(
                            "transactionMode must be deferred or immediate, not \"" + value + "\"");
            };
        }
        throw new IllegalArgumentException(
                "unknown client info property \"" + name + "\"; valid properties are readLevel and transactionMode");
    }

    void set(String name, @Nullable String value) throws SQLClientInfoException {
        try {
            transactionState.next(with(transactionState.next(), name, value));
        } catch (IllegalArgumentException | SQLException e) {
            throw new SQLClientInfoException(e.getMessage(), "22023", Map.of(name, ClientInfoStatus.REASON_UNKNOWN), e);
        }
    }

    void set(Properties properties) throws SQLClientInfoException {
        set(READ_LEVEL, null);
        set(TRANSACTION_MODE, null);
        for (String name : properties.stringPropertyNames()) {
            set(name, properties.getProperty(name));
        }
    }

    Properties get() {
        Transaction next = transactionState.next();
        Properties properties = new Properties();
        properties.setProperty(READ_LEVEL, next.reads().name().toLowerCase(Locale.ROOT));
        properties.setProperty(TRANSACTION_MODE, next.immediate() ? "immediate" : "deferred");
        return properties;
    }
}
