package io.quorlite.agent.cli;

import io.quorlite.agent.cli.lifecycle.ConfigSetCommand;
import io.quorlite.agent.host.config.SettingKey;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The generator of the table of settings in {@code docs/reference/configuration.md}. {@link SettingKey} does not say when a change takes
 * effect, so the generator reads that from private members of {@code Node} and {@link ConfigSetCommand}.
 */
final class SettingsReference {
    private SettingsReference() {}

    /** Returns the table, with one row for each {@link SettingKey}. */
    static String table() throws ReflectiveOperationException {
        List<List<String>> rows = new ArrayList<>();
        for (SettingKey key : SettingKey.values()) {
            rows.add(List.of(
                    Markdown.code(key.path()),
                    Markdown.code(key.option()),
                    Markdown.code(key.defaultValue()),
                    change(key),
                    Markdown.text(capitalized(key.description()))));
        }
        return Markdown.table(List.of("Key", "Option", "Default", "Change", "Description"), rows);
    }

    private static String change(SettingKey key) throws ReflectiveOperationException {
        if (isListedByConfigSet("FIXED", key) || isListedByConfigSet("CLUSTER_WIDE", key)) {
            return "fixed";
        }
        return isReloadable(key) ? "live" : "restart";
    }

    private static boolean isListedByConfigSet(String constant, SettingKey key) throws ReflectiveOperationException {
        Field field = ConfigSetCommand.class.getDeclaredField(constant);
        field.setAccessible(true);
        Set<?> keys = (Set<?>) Objects.requireNonNull(field.get(null));
        return keys.contains(key);
    }

    private static boolean isReloadable(SettingKey key) throws ReflectiveOperationException {
        Class<?> node = Class.forName("io.quorlite.agent.node.Node");
        Method method = Arrays.stream(node.getDeclaredMethods())
                .filter(candidate -> candidate.getName().equals("reloadableSettings"))
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException("Node.reloadableSettings"));
        method.setAccessible(true);
        // Null arguments suffice: only the returned actions use them, and no action is run.
        Object[] arguments = new Object[method.getParameterCount()];
        Map<?, ?> actions = (Map<?, ?>) Objects.requireNonNull(method.invoke(null, arguments));
        return actions.containsKey(key);
    }

    /** Capitalizes a description, unless it starts with a value, as in "auto: mutual TLS". */
    private static String capitalized(String description) {
        return description.matches("\\w+:.*")
                ? description
                : description.substring(0, 1).toUpperCase(Locale.ROOT) + description.substring(1);
    }
}
