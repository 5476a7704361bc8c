package io.quorlite.etcd.internal.usage;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.ImportStatements;
import io.quorlite.mvcc.Bytes;
import io.quorlite.server.internal.flow.ClientName;
import io.quorlite.server.internal.grpc.AuditLog;
import io.quorlite.server.internal.sql.SqlObserver;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts one client's SQL calls, reports the slow ones, and audits those that create or replace a database. The sizes
 * of values are estimates. Stateless.
 */
record SqlUsage(RequestUsage usage, ClientName client) implements SqlObserver {
    @Override
    public void executed(
            byte[] database,
            Request request,
            @Nullable Results results,
            @Nullable SessionException failure,
            long nanos) {
        boolean replaces = request.sql().equals(ImportStatements.REPLACE);
        if (replaces || request.sql().equals(ImportStatements.FINISH)) {
            audit(replaces ? "sql/replace" : "sql/import", new String(database, StandardCharsets.UTF_8), failure);
        }
        boolean logged = usage.slowLog().admits(nanos);
        if (!logged && !usage.isCounting()) {
            return;
        }
        long received = request.sql().length() + size(request.parameters());
        long sent = 0;
        for (Results.Result result : results == null ? List.<Results.Result>of() : results.all()) {
            sent += result.rows() == null ? 0 : size(result.rows().first().rows());
        }
        count(database, received, sent);
        boolean listed = usage.isCounting() && usage.statements().admits(nanos);
        if (!logged && !listed) {
            return;
        }
        String shape = failure == null || failure.is(Condition.CANCELLED)
                ? StatementShape.of(request.sql())
                : StatementShape.verbOf(request.sql());
        if (listed) {
            usage.statements().add(Bytes.wrap(database), shape, client, nanos);
        }
        if (logged) {
            String code = failure == null ? "OK" : failure.sqlState();
            usage.slowLog().logSql(code, nanos, received, sent, client, Bytes.wrap(database), shape);
        }
    }

    @Override
    public void fetched(byte[] database, Page page) {
        if (usage.isCounting()) {
            count(database, 0, size(page.rows()));
        }
    }

    @Override
    public void denied(String database) {
        usage.sqlDenials().denied(client, "sql", "database:" + database);
    }

    @Override
    public void created(String database) {
        audit("sql/create", database, null);
    }

    private void audit(String action, String database, @Nullable SessionException failure) {
        if (failure != null && failure.is(Condition.READ_ONLY)) { // a reader must not be able to flood the log
            usage.sqlDenials().denied(client, action, "database:" + database);
        } else {
            AuditLog.write(
                    client.userText(),
                    client.addressText(),
                    action,
                    "database:" + database,
                    failure == null ? AuditLog.OK : failure.sqlState());
        }
    }

    private void count(byte[] database, long received, long sent) {
        if (!usage.isCounting()) {
            return;
        }
        UsageCounters.Tables tables = usage.counters().lock();
        try {
            tables.addClient(client, 1, received, sent, 0);
            tables.addSql(database, received, sent);
        } finally {
            tables.unlock();
        }
    }

    private static long size(List<@Nullable Object[]> rows) {
        long bytes = 0;
        for (@Nullable Object[] row : rows) {
            for (Object value : row) {
                bytes += value instanceof String text
                        ? text.length()
                        : value instanceof byte[] blob ? blob.length : Long.BYTES;
            }
        }
        return bytes;
    }
}
