package io.quorlite.agent.cli.output;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.http.ErrorReply;
import io.quorlite.node.internal.support.http.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Writes a command's result as JSON or YAML. Every result has an {@code apiVersion} and a {@code kind} field. */
public final class Output {
    private Output() {}

    /**
     * Writes a result as one line of JSON or as YAML.
     *
     * @param kind the value of the {@code kind} field, unless the result has its own
     * @param parts the records whose components are the result's fields, in order; null components are omitted
     */
    public static void machine(PrintWriter out, OutputForm form, String kind, Record... parts) {
        print(
                out,
                form,
                kind,
                Stream.of(parts).map(part -> Json.tree(part).getAsJsonObject()).toList());
    }

    /** Writes a node's JSON response in the requested format, including any fields that this release does not know. */
    public static void reply(PrintWriter out, OutputForm form, String kind, String reply) {
        print(out, form, kind, List.of(Json.read(reply, JsonObject.class)));
    }

    /** Writes an error as one line of JSON, whatever the format of results. */
    public static void error(PrintWriter err, AgentException error) {
        ErrorReply reply = ErrorReply.of(error);
        machine(err, OutputForm.JSON, reply.kind(), reply);
    }

    /** Writes each field of a result as a line of text, in the form {@code name: value}. */
    public static void fields(PrintWriter out, Record result) {
        Json.tree(result).getAsJsonObject().asMap().forEach((name, value) -> out.println(name + ": " + plain(value)));
    }

    private static void print(PrintWriter out, OutputForm form, String kind, List<JsonObject> parts) {
        JsonObject json = new JsonObject();
        json.addProperty("apiVersion", Configuration.API_VERSION);
        json.addProperty("kind", kind);
        parts.forEach(part -> part.asMap().forEach(json::add));
        out.println(text(form, json).stripTrailing());
    }

    private static String text(OutputForm form, JsonObject value) {
        if (form != OutputForm.YAML) {
            return Json.write(value);
        }
        DumpSettings settings =
                DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build();
        Object plain = plain(value);
        return new Dump(settings).dumpToString(plain == null ? "" : plain);
    }

    private static @Nullable Object plain(JsonElement element) {
        if (element instanceof JsonObject object) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            object.entrySet().forEach(entry -> map.put(entry.getKey(), plain(entry.getValue())));
            return map;
        }
        if (element instanceof JsonArray array) {
            List<@Nullable Object> list = new ArrayList<>();
            array.forEach(item -> list.add(plain(item)));
            return list;
        }
        if (element instanceof JsonPrimitive primitive) {
            if (primitive.isBoolean()) {
                return primitive.getAsBoolean();
            }
            if (!primitive.isNumber()) {
                return primitive.getAsString();
            }
            return primitive.getAsDouble() % 1 == 0 ? (Object) primitive.getAsLong() : (Object) primitive.getAsDouble();
        }
        return null;
    }
}
