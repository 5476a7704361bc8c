package io.quorlite.server.internal.hrana;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.quorlite.server.internal.hrana.HranaRequest.Batch;
import io.quorlite.server.internal.hrana.HranaRequest.Close;
import io.quorlite.server.internal.hrana.HranaRequest.CloseSql;
import io.quorlite.server.internal.hrana.HranaRequest.Describe;
import io.quorlite.server.internal.hrana.HranaRequest.Execute;
import io.quorlite.server.internal.hrana.HranaRequest.Form;
import io.quorlite.server.internal.hrana.HranaRequest.GetAutocommit;
import io.quorlite.server.internal.hrana.HranaRequest.Operation;
import io.quorlite.server.internal.hrana.HranaRequest.Progress;
import io.quorlite.server.internal.hrana.HranaRequest.Sequence;
import io.quorlite.server.internal.hrana.HranaRequest.SqlSource;
import io.quorlite.server.internal.hrana.HranaRequest.Step;
import io.quorlite.server.internal.hrana.HranaRequest.StoreSql;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON of one HTTP request or WebSocket message. Fields may come in any order; unknown and null fields are
 * ignored. The parser builds no tree, so its memory is proportional to the body's size. Gson limits the nesting depth,
 * as for etcd's gateway.
 */
final class HranaParser {
    private interface Element<T> {
        T read() throws IOException;
    }

    private final JsonReader json;
    private final IntFunction<@Nullable String> storedSql;
    private int stepIndex;

    private HranaParser(String body, IntFunction<@Nullable String> storedSql) {
        this.storedSql = storedSql;
        json = new JsonReader(new StringReader(body.startsWith("\ufeff") ? body.substring(1) : body));
        json.setStrictness(Strictness.STRICT);
    }

    static HranaRequest parse(byte[] body, Form form) throws HranaException {
        HranaParser parser = of(body, id -> null);
        return parser.document(() -> parser.request(form));
    }

    /** @param storedSql returns the SQL string that is stored under an id, or null */
    static SocketMessage parseMessage(byte[] message, IntFunction<@Nullable String> storedSql) throws HranaException {
        HranaParser parser = of(message, storedSql);
        return parser.document(parser::message);
    }

    private static HranaParser of(byte[] body, IntFunction<@Nullable String> storedSql) throws HranaException {
        try {
            return new HranaParser(
                    UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString(), storedSql);
        } catch (CharacterCodingException e) {
            throw new HranaException("INVALID_REQUEST", "the request body is not valid UTF-8");
        }
    }

    private <T> T document(Element<T> root) throws HranaException {
        try {
            T value = root.read();
            if (json.peek() != JsonToken.END_DOCUMENT) {
                throw invalid("text follows the request");
            }
            return value;
        } catch (IOException | IllegalStateException | IllegalArgumentException e) {
            // Strip the advice for Java programmers from Gson's message.
            String reason = String.valueOf(e.getMessage())
                    .lines()
                    .findFirst()
                    .orElse("")
                    .replaceFirst("^Use JsonReader\\S* to accept ", "");
            throw new HranaException("INVALID_REQUEST", "the request body is not a valid Hrana request: " + reason);
        }
    }

    private HranaRequest request(Form form) throws IOException {
        String baton = null;
        List<Operation> operations = null;
        String wanted = switch (form) {
            case PIPELINE -> "requests";
            case CURSOR, BATCH -> "batch";
            case EXECUTE -> "stmt";
        };
        for (String field = firstField(); field != null; field = nextField()) {
            if (field.equals("baton") && (form == Form.PIPELINE || form == Form.CURSOR)) {
                baton = json.nextString();
            } else if (field.equals(wanted)) {
                operations = switch (form) {
                    case PIPELINE -> list(() -> operation(fields()));
                    case CURSOR, BATCH -> List.of(batch());
                    case EXECUTE -> List.of(statement());
                };
            } else {
                json.skipValue();
            }
        }
        return new HranaRequest(baton, required(operations, wanted), form);
    }

    private SocketMessage message() throws IOException {
        String type = null;
        String token = "";
        Integer id = null;
        SocketMessage.Body body = null;
        for (String field = firstField(); field != null; field = nextField()) {
            switch (field) {
                case "type" -> type = json.nextString();
                case "jwt" -> token = json.nextString();
                case "request_id" -> id = json.nextInt();
                case "request" -> body = body(fields());
                default -> json.skipValue();
            }
        }
        return switch (required(type, "type")) {
            case "hello" -> new SocketMessage.Hello(token);
            case "request" -> new SocketMessage.Request(required(id, "request_id"), required(body, "request"));
            default -> throw invalid("unknown message type " + type);
        };
    }

    /** The fields of a request of any type. */
    private static final class Fields {
        @Nullable String type;

        @Nullable String sql;

        @Nullable Integer sqlId;

        @Nullable Integer streamId;

        @Nullable Integer cursorId;

        @Nullable Long maxCount;

        @Nullable Execute statement;

        @Nullable Batch batch;
    }

    private Fields fields() throws IOException {
        Fields fields = new Fields();
        for (String field = firstField(); field != null; field = nextField()) {
            switch (field) {
                case "type" -> fields.type = json.nextString();
                case "sql" -> fields.sql = json.nextString();
                case "sql_id" -> fields.sqlId = json.nextInt();
                case "stream_id" -> fields.streamId = json.nextInt();
                case "cursor_id" -> fields.cursorId = json.nextInt();
                case "max_count" -> fields.maxCount = Math.max(0, json.nextLong());
                case "stmt" -> fields.statement = statement();
                case "batch" -> fields.batch = batch();
                default -> json.skipValue();
            }
        }
        return fields;
    }

    private SocketMessage.Body body(Fields fields) {
        return switch (required(fields.type, "type")) {
            case "open_stream" -> new SocketMessage.OpenStream(required(fields.streamId, "stream_id"));
            case "close_stream" -> new SocketMessage.CloseStream(required(fields.streamId, "stream_id"));
            case "open_cursor" ->
                new SocketMessage.OpenCursor(
                        required(fields.streamId, "stream_id"),
                        required(fields.cursorId, "cursor_id"),
                        required(fields.batch, "batch"));
            case "fetch_cursor" ->
                new SocketMessage.FetchCursor(
                        required(fields.cursorId, "cursor_id"), required(fields.maxCount, "max_count"));
            case "close_cursor" -> new SocketMessage.CloseCursor(required(fields.cursorId, "cursor_id"));
            case "store_sql", "close_sql" -> new SocketMessage.OnSocket(operation(fields));
            case "close" -> throw invalid("unknown request type close");
            default -> {
                Operation operation = operation(fields);
                yield new SocketMessage.OnStream(required(fields.streamId, "stream_id"), operation);
            }
        };
    }

    private Operation operation(Fields fields) {
        return switch (required(fields.type, "type")) {
            case "execute" -> required(fields.statement, "stmt");
            case "batch" -> required(fields.batch, "batch");
            case "sequence" -> new Sequence(source(fields.sql, fields.sqlId));
            case "describe" -> new Describe(source(fields.sql, fields.sqlId));
            case "store_sql" -> new StoreSql(required(fields.sqlId, "sql_id"), required(fields.sql, "sql"));
            case "close_sql" -> new CloseSql(required(fields.sqlId, "sql_id"));
            case "get_autocommit" -> new GetAutocommit();
            case "close" -> new Close();
            default -> throw invalid("unknown request type " + fields.type);
        };
    }

    private SqlSource source(@Nullable String sql, @Nullable Integer id) {
        if ((sql == null) == (id == null)) {
            throw invalid("exactly one of sql and sql_id must be set");
        }
        return id == null ? new SqlSource(sql, 0) : new SqlSource(storedSql.apply(id), id);
    }

    private Execute statement() throws IOException {
        String sql = null;
        Integer id = null;
        List<@Nullable Object> arguments = new ArrayList<>();
        Map<String, @Nullable Object> named = new HashMap<>();
        boolean wantsRows = true;
        for (String field = firstField(); field != null; field = nextField()) {
            switch (field) {
                case "sql" -> sql = json.nextString();
                case "sql_id" -> id = json.nextInt();
                case "args", "named_args" -> {
                    json.beginArray();
                    while (json.hasNext()) {
                        if (field.equals("args")) {
                            arguments.add(value());
                        } else {
                            namedArgument(named);
                        }
                    }
                    json.endArray();
                }
                case "want_rows" -> wantsRows = json.nextBoolean();
                default -> json.skipValue();
            }
        }
        return new Execute(source(sql, id), arguments, named, wantsRows);
    }

    private void namedArgument(Map<String, @Nullable Object> named) throws IOException {
        String name = null;
        Object value = null;
        boolean hasValue = false;
        for (String field = firstField(); field != null; field = nextField()) {
            switch (field) {
                case "name" -> name = json.nextString();
                case "value" -> {
                    value = value();
                    hasValue = true;
                }
                default -> json.skipValue();
            }
        }
        if (!hasValue) {
            throw invalid("the field value is missing");
        }
        named.put(required(name, "name"), value);
    }

    private @Nullable Object value() throws IOException {
        String type = null;
        String value = null;
        String base64 = null;
        for (String field = firstField(); field != null; field = nextField()) {
            switch (field) {
                case "type" -> type = json.nextString();
                case "value" -> value = json.nextString();
                case "base64" -> base64 = json.nextString();
                default -> json.skipValue();
            }
        }
        try {
            return switch (required(type, "type")) {
                case "null" -> null;
                case "integer" -> Long.valueOf(required(value, "value"));
                case "float" -> Double.valueOf(required(value, "value"));
                case "text" -> required(value, "value");
                case "blob" -> Base64.getDecoder().decode(required(base64, "base64"));
                default -> throw invalid("unknown value type " + type);
            };
        } catch (IllegalArgumentException e) {
            throw invalid("malformed or out-of-range " + type);
        }
    }

    private Batch batch() throws IOException {
        List<Step> steps = null;
        for (String field = firstField(); field != null; field = nextField()) {
            if (field.equals("steps")) {
                stepIndex = 0;
                steps = list(this::step);
            } else {
                json.skipValue();
            }
        }
        return new Batch(required(steps, "steps"));
    }

    private Step step() throws IOException {
        Predicate<Progress> condition = progress -> true;
        Execute statement = null;
        for (String field = firstField(); field != null; field = nextField()) {
            switch (field) {
                case "condition" -> condition = condition();
                case "stmt" -> statement = statement();
                default -> json.skipValue();
            }
        }
        stepIndex++;
        return new Step(condition, required(statement, "stmt"));
    }

    private Predicate<Progress> condition() throws IOException {
        String type = null;
        Integer step = null;
        Predicate<Progress> operand = null;
        List<Predicate<Progress>> operands = null;
        for (String field = firstField(); field != null; field = nextField()) {
            switch (field) {
                case "type" -> type = json.nextString();
                case "step" -> step = json.nextInt();
                case "cond" -> operand = condition();
                case "conds" -> operands = list(this::condition);
                default -> json.skipValue();
            }
        }
        return switch (required(type, "type")) {
            case "ok" -> outcome(Progress::succeeded, required(step, "step"));
            case "error" -> outcome(Progress::failed, required(step, "step"));
            case "not" -> required(operand, "cond").negate();
            case "and" -> any(required(operands, "conds"), false).negate();
            case "or" -> any(required(operands, "conds"), true);
            case "is_autocommit" -> progress -> progress.autocommit().getAsBoolean();
            default -> throw invalid("unknown condition type " + type);
        };
    }

    private Predicate<Progress> outcome(Function<Progress, BitSet> steps, int step) {
        if (step < 0 || step >= stepIndex) {
            throw invalid("a condition must refer to an earlier step, not to step " + step);
        }
        return progress -> steps.apply(progress).get(step);
    }

    private static Predicate<Progress> any(List<Predicate<Progress>> operands, boolean value) {
        return progress -> operands.stream().anyMatch(operand -> operand.test(progress) == value);
    }

    private @Nullable String firstField() throws IOException {
        json.beginObject();
        return nextField();
    }

    /** Returns the name of the next field that is not null, or null at the end of the object. */
    private @Nullable String nextField() throws IOException {
        while (json.hasNext()) {
            String name = json.nextName();
            if (json.peek() != JsonToken.NULL) {
                return name;
            }
            json.nextNull();
        }
        json.endObject();
        return null;
    }

    private <T> List<T> list(Element<T> element) throws IOException {
        List<T> list = new ArrayList<>();
        json.beginArray();
        while (json.hasNext()) {
            list.add(element.read());
        }
        json.endArray();
        return list;
    }

    private <T> T required(@Nullable T value, String field) {
        if (value == null) {
            throw invalid("the field " + field + " is missing");
        }
        return value;
    }

    private IllegalStateException invalid(String reason) {
        return new IllegalStateException(reason + " at " + json.getPreviousPath());
    }
}
