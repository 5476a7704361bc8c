package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.hrana.HranaRequest.Batch;
import io.quorlite.server.internal.hrana.HranaRequest.CloseSql;
import io.quorlite.server.internal.hrana.HranaRequest.Describe;
import io.quorlite.server.internal.hrana.HranaRequest.Execute;
import io.quorlite.server.internal.hrana.HranaRequest.GetAutocommit;
import io.quorlite.server.internal.hrana.HranaRequest.Operation;
import io.quorlite.server.internal.hrana.HranaRequest.Progress;
import io.quorlite.server.internal.hrana.HranaRequest.Sequence;
import io.quorlite.server.internal.hrana.HranaRequest.Step;
import io.quorlite.server.internal.hrana.HranaRequest.StoreSql;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs the operations of one request on a session, and writes their results. Blocks; not thread-safe. */
final class HranaCall {
    private static final Set<String> TRANSACTION_VERBS =
            Set.of("BEGIN", "COMMIT", "END", "ROLLBACK", "SAVEPOINT", "RELEASE");

    private static final Map<Class<?>, String> MEASURED_TYPES = Map.of(
            Execute.class, "execute", Batch.class, "batch", Sequence.class, "sequence", Describe.class, "describe");

    /**
     * The result code that the metrics record if an operation hit an internal error, or if the client did not read its
     * response.
     */
    private static final String ENDED_EARLY = "ENDED_EARLY";

    /** The approximate heap overhead of one SQL value in bytes, excluding the content of a text or blob. */
    private static final long VALUE_BYTES = 48;

    private interface RowConsumer {
        void accept(@Nullable Object[] row, boolean first) throws IOException;
    }

    private interface ColumnConsumer {
        void accept(List<Column> columns) throws IOException;
    }

    /** The destination of a cursor's entries. */
    interface EntrySink {
        /**
         * Handles the cursor entry that was just written to the JSON output buffer. May send and remove any part of
         * that buffer, and may block.
         */
        void entryWritten() throws IOException;
    }

    private final HranaContext context;
    private final String transport;
    private final HranaSession session;
    private final BooleanSupplier connected;
    private final SessionHost host;
    private final JsonBuffer out;
    private long heldBytes;
    private int entryStart; // the size of the buffer after a cursor's last complete entry
    private String code = HranaObserver.OK; // the code of the running operation's first error, or OK

    /** @param connected whether the client is still connected */
    HranaCall(HranaContext context, String transport, HranaSession session, BooleanSupplier connected, JsonBuffer out) {
        this.context = context;
        this.transport = transport;
        this.session = session;
        this.connected = connected;
        this.host = context.host();
        this.out = out;
    }

    /** Runs an operation, and writes its response. After an exception, the caller must remove what was written. */
    void run(Operation operation) throws HranaException, IOException {
        session.requireOpen();
        long begunNanos = System.nanoTime();
        try {
            out.raw("{\"type\":");
            dispatch(operation);
            out.raw("}");
        } catch (HranaException e) {
            failed(e.code());
            throw e;
        } catch (IOException | RuntimeException e) {
            failed(ENDED_EARLY);
            throw e;
        } finally {
            observe(MEASURED_TYPES.get(operation.getClass()), begunNanos);
        }
    }

    private void failed(String errorCode) {
        code = code.equals(HranaObserver.OK) ? errorCode : code;
    }

    private void observe(@Nullable String type, long begunNanos) {
        if (type != null) {
            context.observer().completed(transport, type, code, System.nanoTime() - begunNanos);
        }
        code = HranaObserver.OK;
    }

    private void dispatch(Operation operation) throws HranaException, IOException {
        if (operation instanceof Execute statement) {
            out.raw("\"execute\",\"result\":");
            execute(statement, null);
        } else if (operation instanceof Batch batch) {
            out.raw("\"batch\",\"result\":");
            batch(batch.steps());
        } else if (operation instanceof Describe describe) {
            out.raw("\"describe\",\"result\":");
            describe(session.statement(describe.sql()));
        } else if (operation instanceof Sequence sequence) {
            out.string("sequence");
            for (SqlText text : session.statements(sequence.sql())) {
                var unused = deliver(text, executeAlone(text, new Object[0]), columns -> {}, (row, first) -> {});
            }
        } else if (operation instanceof StoreSql store) {
            out.string("store_sql");
            session.store(store.id(), store.text());
        } else if (operation instanceof CloseSql close) {
            out.string("close_sql");
            session.forget(close.id());
        } else if (operation instanceof GetAutocommit) {
            out.raw("\"get_autocommit\",\"is_autocommit\":" + session.isAutocommit());
        } else {
            out.string("close");
            session.close();
        }
    }

    /** @param known the statement's result, or null if it has not run yet */
    private void execute(Execute statement, @Nullable Result known) throws HranaException, IOException {
        Result result = runStatement(
                statement,
                known,
                columns -> out.raw("{\"cols\":").columns(columns).raw(",\"rows\":["),
                (row, first) -> out.raw(first ? "" : ",").row(row));
        out.raw("]");
        counts(result);
    }

    private void counts(Result result) {
        Long rowid = result.insertedRowid();
        out.raw(",\"affected_row_count\":").raw(Long.toString(result.changes()));
        out.raw(",\"last_insert_rowid\":")
                .string(rowid == null ? null : rowid.toString())
                .raw("}");
    }

    private void batch(List<Step> steps) throws IOException {
        Progress progress = new Progress(new BitSet(), new BitSet(), session::isAutocommit);
        StepGroups groups = context.leading().getAsBoolean() ? null : new StepGroups(session, steps, progress);
        out.raw("{\"step_results\":[");
        try (JsonBuffer errors = new JsonBuffer(host)) {
            for (int i = 0; i < steps.size(); i++) {
                int start = out.raw(i == 0 ? "" : ",").size();
                String error = "null";
                try {
                    if (steps.get(i).condition().test(progress)) {
                        requireClient();
                        execute(steps.get(i).statement(), groups == null ? null : groups.resultOf(i));
                        progress.succeeded().set(i);
                    }
                } catch (HranaException e) {
                    out.truncate(start);
                    progress.failed().set(i);
                    failed(e.code());
                    error = e.json();
                    if (groups != null) {
                        groups.stepFailed(e);
                    }
                }
                out.raw(progress.succeeded().get(i) ? "" : "null");
                errors.raw(i == 0 ? "" : ",").raw(error);
            }
            out.raw("],\"step_errors\":[").append(errors).raw("]}");
        }
    }

    private void describe(SqlText text) throws HranaException, IOException {
        requireClient();
        out.raw("{\"cols\":").columns(session.describe(text).columns()).raw(",\"params\":[");
        List<String> names = SqlParameters.names(text.sql());
        for (int i = 0; i < names.size(); i++) {
            out.raw(i == 0 ? "{\"name\":" : ",{\"name\":")
                    .string(SqlParameters.isUnnamed(names.get(i)) ? null : names.get(i))
                    .raw("}");
        }
        out.raw("],\"is_explain\":" + text.verb().equals("EXPLAIN"));
        out.raw(",\"is_readonly\":" + (text.onlyReads() || TRANSACTION_VERBS.contains(text.verb())) + "}");
    }

    /** Runs a batch, and passes its results to the sink entry by entry. */
    void cursor(List<Step> steps, EntrySink sink) throws IOException {
        long begunNanos = System.nanoTime();
        Progress progress = new Progress(new BitSet(), new BitSet(), session::isAutocommit);
        try {
            for (int i = 0; i < steps.size(); i++) {
                if (!steps.get(i).condition().test(progress)) {
                    continue;
                }
                try {
                    cursorStep(i, steps.get(i).statement(), sink);
                    progress.succeeded().set(i);
                } catch (HranaException e) {
                    out.truncate(entryStart);
                    out.raw("{\"type\":\"step_error\",\"step\":" + i + ",\"error\":" + e.json() + "}");
                    progress.failed().set(i);
                    failed(e.code());
                }
                endEntry(sink);
            }
        } catch (IOException | RuntimeException e) {
            failed(ENDED_EARLY);
            throw e;
        } finally {
            observe("cursor", begunNanos);
        }
    }

    private void cursorStep(int index, Execute statement, EntrySink sink) throws HranaException, IOException {
        Result result = runStatement(
                statement,
                null,
                columns -> {
                    out.raw("{\"type\":\"step_begin\",\"step\":" + index + ",\"cols\":")
                            .columns(columns)
                            .raw("}");
                    endEntry(sink);
                },
                (row, first) -> {
                    out.raw("{\"type\":\"row\",\"row\":").row(row).raw("}");
                    endEntry(sink);
                });
        out.raw("{\"type\":\"step_end\"");
        counts(result);
    }

    private void endEntry(EntrySink sink) throws IOException {
        sink.entryWritten();
        entryStart = out.size();
    }

    private Result runStatement(Execute statement, @Nullable Result known, ColumnConsumer columns, RowConsumer rows)
            throws HranaException, IOException {
        SqlText text = session.statement(statement.sql());
        Result result = known != null ? known : executeAlone(text, SqlParameters.bind(text, statement));
        return deliver(text, result, columns, statement.wantsRows() ? rows : (row, first) -> {});
    }

    private Result executeAlone(SqlText text, @Nullable Object[] arguments) throws HranaException, IOException {
        requireClient();
        return session.execute(text, arguments);
    }

    /** Passes the columns and all rows of a result to the consumers, and returns the result. */
    private Result deliver(SqlText text, Result result, ColumnConsumer columns, RowConsumer consumer)
            throws HranaException, IOException {
        Rows rows = result.rows();
        Page page = rows == null ? new Page(List.of(), Page.END) : rows.first();
        long firstPageBytes = 0; // counts as held memory while the result references the first page
        try {
            columns.accept(rows == null ? List.of() : rows.columns());
            for (boolean first = true; ; page = session.next(page)) {
                holdRows(firstPageBytes + heapBytes(page));
                firstPageBytes = first ? heldBytes : firstPageBytes;
                for (@Nullable Object[] row : page.rows()) {
                    consumer.accept(row, first);
                    first = false;
                }
                if (page.last()) {
                    return result;
                }
                requireClient();
            }
        } catch (HranaException e) {
            throw session.undelivered(text, e);
        } catch (JsonBuffer.FullException e) {
            throw session.undelivered(text, e.reason);
        } finally {
            holdRows(0);
            session.discard(page);
        }
    }

    /**
     * Counts {@code bytes} of fetched rows against the memory limit, replacing the previous amount. The rows stay on
     * the heap for as long as a slow client takes to read its cursor.
     */
    private void holdRows(long bytes) throws HranaException {
        if (bytes > Math.max(heldBytes, HranaContext.SMALL_BYTES) && host.isFull()) {
            throw HranaException.outOfMemory();
        }
        host.addHeldBytes(bytes - heldBytes);
        heldBytes = bytes;
    }

    private static long heapBytes(Page page) {
        return page.rows().stream().mapToLong(HranaCall::heapBytes).sum();
    }

    static long heapBytes(@Nullable Object[] values) {
        long bytes = 0;
        for (Object value : values) {
            bytes += VALUE_BYTES
                    + (value instanceof String text ? text.length() : value instanceof byte[] blob ? blob.length : 0);
        }
        return bytes;
    }

    private void requireClient() throws IOException {
        if (!connected.getAsBoolean()) {
            throw new IOException("the client has disconnected");
        }
    }
}
