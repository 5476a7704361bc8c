package io.quorlite.node.internal.support.http;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and writes a record that has {@link Inlined} components as one flat JSON object. */
final class InliningAdapter<T> extends TypeAdapter<T> {
    static final TypeAdapterFactory FACTORY = InliningAdapter::create;

    private final TypeAdapter<T> nested;
    private final TypeAdapter<JsonObject> objects;
    private final List<String> inlined;

    private InliningAdapter(Gson gson, TypeToken<T> type, List<String> inlined) {
        this.nested = gson.getDelegateAdapter(FACTORY, type);
        this.objects = gson.getAdapter(JsonObject.class);
        this.inlined = inlined;
    }

    private static <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
        if (!type.getRawType().isRecord()) {
            return null;
        }
        List<String> inlined = Stream.of(type.getRawType().getRecordComponents())
                .filter(component -> Inlined.class.isAssignableFrom(component.getType()))
                .map(RecordComponent::getName)
                .toList();
        return inlined.isEmpty() ? null : new InliningAdapter<>(gson, type, inlined).nullSafe();
    }

    @Override
    public void write(JsonWriter out, T value) throws IOException {
        JsonObject flat = new JsonObject();
        nested.toJsonTree(value).getAsJsonObject().asMap().forEach((name, field) -> {
            if (!inlined.contains(name)) {
                flat.add(name, field);
            } else if (field instanceof JsonObject group) {
                group.asMap().forEach(flat::add);
            }
        });
        objects.write(out, flat);
    }

    /** Reads each inlined component from the whole object. The component ignores the fields that are not its own. */
    @Override
    public T read(JsonReader in) throws IOException {
        JsonObject flat = objects.read(in);
        JsonObject grouped = new JsonObject();
        flat.asMap().forEach(grouped::add);
        inlined.forEach(name -> grouped.add(name, flat));
        return nested.fromJsonTree(grouped);
    }
}
