package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.internal.remote.SessionHost;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The SQL strings that an HTTP stream or a WebSocket has stored under ids. They count against the memory limit. Not
 * thread-safe.
 */
final class StoredSql implements AutoCloseable {
    private static final int COUNT_MAX = 256;

    private final SessionHost host;
    private final Map<Integer, String> texts = new HashMap<>();

    StoredSql(SessionHost host) {
        this.host = host;
    }

    /**
     * Returns the error for an id that is in use. The caller must accept no further requests, because they would run
     * the wrong SQL.
     */
    static HranaException inUse(int id) {
        return new HranaException(
                "INVALID_REQUEST", "sql_id " + id + " is in use; send close_sql before reusing an id");
    }

    boolean isEmpty() {
        return texts.isEmpty();
    }

    @Nullable String find(int id) {
        return texts.get(id);
    }

    /** Stores a string under an id that is not in use. */
    void store(int id, String sql) throws HranaException {
        if (texts.size() == COUNT_MAX) {
            throw new HranaException(
                    "SQL_STORE_TOO_MANY",
                    "a stream or WebSocket can store at most " + COUNT_MAX + " SQL strings; close some");
        }
        if (host.isFull()) {
            throw HranaException.outOfMemory();
        }
        host.addHeldBytes(2L * sql.length());
        texts.put(id, sql);
    }

    void forget(int id) {
        String sql = texts.remove(id);
        if (sql != null) {
            host.addHeldBytes(-2L * sql.length());
        }
    }

    @Override
    public void close() {
        List.copyOf(texts.keySet()).forEach(this::forget);
    }
}
