package io.quorlite.agent.cli.output;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.support.http.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Writes a command's result as JSON or YAML. Every result has an {@code apiVersion} and a {@code kind} field. */
public final class Output {
    private Output() {}

    /**
     * Writes {@code value} as one line of JSON or as YAML.
     *
     * @param kind the value of the {@code kind} field, unless {@code value} has its own
     */
    public static void machine(PrintWriter out, OutputForm form, String kind, Object value) {
        JsonObject json = new JsonObject();
        json.addProperty("apiVersion", Configuration.API_VERSION);
        json.addProperty("kind", kind);
        Json.tree(value).getAsJsonObject().entrySet().forEach(entry -> json.add(entry.getKey(), entry.getValue()));
        out.println(machine(form, json).stripTrailing());
    }

    /** Writes a node's JSON response in the requested format. */
    public static void reply(PrintWriter out, OutputForm form, String kind, String reply) {
        machine(out, form, kind, Json.read(reply, JsonObject.class));
    }

    private static String machine(OutputForm form, JsonObject value) {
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
