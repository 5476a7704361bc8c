package io.quorlite.node.internal.host.config;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Measures YAML text as if every alias were replaced by the value that it names. The measurement reads the parser's
 * events and builds no values, so a text that would fill the heap or the stack is rejected before it is loaded.
 */
final class YamlExpansion {
    private static final int VALUES_MAX = 10_000;
    private static final int CHARACTERS_MAX = 1 << 20;
    private static final int DEPTH_MAX = 20;

    /** A number of values, and of the characters in them. */
    private record Size(long values, long characters) {}

    /** A list or mapping that has not ended, with the size of the text before it. */
    private record OpenCollection(Optional<Anchor> anchor, Size before) {}

    private final Map<Anchor, Size> anchors = new HashMap<>();
    private final Deque<OpenCollection> open = new ArrayDeque<>();
    private Size total = new Size(0, 0);

    private YamlExpansion() {}

    /**
     * Returns why {@code text} must not be loaded, or empty if it is within the limits.
     *
     * @throws org.snakeyaml.engine.v2.exceptions.YamlEngineException if the text is not valid YAML
     */
    static Optional<String> problem(LoadSettings settings, String text) {
        YamlExpansion expansion = new YamlExpansion();
        for (Parser parser = new ParserImpl(settings, new StreamReader(settings, text)); parser.hasNext(); ) {
            Event event = parser.next();
            Optional<String> problem = expansion.add(event).or(expansion::exceededLimit);
            if (problem.isPresent()) {
                int line = event.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
                return problem.map(reason -> "line " + line + ": " + reason);
            }
        }
        return Optional.empty();
    }

    private Optional<String> add(Event event) {
        if (event instanceof AliasEvent alias) {
            if (open.stream().anyMatch(collection -> collection.anchor.equals(alias.getAnchor()))) {
                return Optional.of("the alias *" + alias.getAlias() + " must not refer to a value that contains it");
            }
            grow(anchors.getOrDefault(alias.getAlias(), new Size(1, 0))); // loading reports an undefined alias
        } else if (event instanceof ScalarEvent scalar) {
            Size size = new Size(1, scalar.getValue().length());
            scalar.getAnchor().ifPresent(anchor -> anchors.put(anchor, size));
            grow(size);
        } else if (event instanceof CollectionStartEvent start) {
            open.push(new OpenCollection(start.getAnchor(), total));
            grow(new Size(1, 0));
        } else if (event instanceof CollectionEndEvent) {
            OpenCollection ended = open.pop();
            Size size = new Size(total.values - ended.before.values, total.characters - ended.before.characters);
            ended.anchor.ifPresent(anchor -> anchors.put(anchor, size));
        }
        return Optional.empty();
    }

    private void grow(Size more) {
        total = new Size(total.values + more.values, total.characters + more.characters);
    }

    private Optional<String> exceededLimit() {
        if (open.size() > DEPTH_MAX) {
            return Optional.of("lists and mappings are nested more than " + DEPTH_MAX + " levels deep");
        }
        if (total.values > VALUES_MAX || total.characters > CHARACTERS_MAX) {
            return Optional.of("with its aliases expanded, the file exceeds the limit of " + VALUES_MAX
                    + " values or 1 MiB of text; remove values or aliases");
        }
        return Optional.empty();
    }
}
