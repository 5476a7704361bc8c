package io.quorlite.agent.sql.kvsql;

import io.quorlite.node.internal.support.kubernetes.KubernetesKey;
import io.quorlite.node.internal.support.kubernetes.KubernetesObject;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;

/** SQL functions that decode Kubernetes keys and values. They return NULL for other data. */
final class KeyFunctions {
    private KeyFunctions() {}

    static void addTo(Connection connection) throws SQLException {
        add(connection, "resource", key -> ofKey(key, KubernetesKey::resource));
        add(connection, "namespace", key -> ofKey(key, KubernetesKey::namespace));
        add(connection, "name", key -> ofKey(key, KubernetesKey::name));
        add(connection, "object", KubernetesObject::json);
    }

    private interface OfBytes {
        @Nullable String apply(byte[] argument);
    }

    private interface Part {
        @Nullable String of(KubernetesKey key);
    }

    private static @Nullable String ofKey(byte[] text, Part part) {
        KubernetesKey key = KubernetesKey.of(new String(text, StandardCharsets.UTF_8));
        return key == null ? null : part.of(key);
    }

    private static void add(Connection connection, String name, OfBytes function) throws SQLException {
        Function.create(
                connection,
                name,
                new Function() {
                    @Override
                    protected void xFunc() throws SQLException {
                        byte[] argument = value_blob(0); // TEXT arrives as its UTF-8 bytes
                        String value = argument == null ? null : function.apply(argument);
                        if (value == null) {
                            result();
                        } else {
                            result(value);
                        }
                    }
                },
                1,
                Function.FLAG_DETERMINISTIC);
    }
}
