package io.quorlite.systemtests.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The uses between top-level classes, by qualified name. A nested type counts as its top-level class. The graph is read
 * from the sources, so it includes the constants that the compiler inlines.
 */
final class ClassGraph {
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^ *(/\\*|\\*|//).*");

    /** Matches a class name, with the package in group 1 if the name is qualified, as in an import. */
    private static final Pattern CLASS_NAME = Pattern.compile("(?<![\\w.])(io\\.quorlite\\.[a-z0-9.]+)?[A-Z]\\w*");

    private final Map<String, Set<String>> uses = new TreeMap<>();

    private ClassGraph() {}

    /** Reads source files that are below a directory {@code src/main/java}. Ignores the uses of other classes. */
    static ClassGraph of(List<Path> files) throws IOException {
        ClassGraph graph = new ClassGraph();
        for (Path file : files) {
            String name =
                    file.toString().replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.');
            String ownPackage = name.substring(0, name.lastIndexOf('.') + 1);
            Set<String> used = new TreeSet<>();
            Matcher match = CLASS_NAME.matcher(
                    COMMENT_LINE.matcher(Files.readString(file)).replaceAll(""));
            while (match.find()) {
                used.add(match.group(1) == null ? ownPackage + match.group() : match.group());
            }
            graph.uses.put(name, used);
        }
        graph.uses.values().forEach(used -> used.retainAll(graph.classes()));
        return graph;
    }

    Set<String> classes() {
        return uses.keySet();
    }

    Set<String> uses(String name) {
        return uses.getOrDefault(name, Set.of());
    }

    /**
     * Returns a shortest chain of uses, including both ends, or empty if {@code from} does not depend on {@code to}.
     */
    Optional<List<String>> path(String from, String to) {
        Map<String, String> users = new HashMap<>(Map.of(from, from));
        Queue<String> queue = new ArrayDeque<>(List.of(from));
        while (!queue.isEmpty() && !users.containsKey(to)) {
            String user = queue.remove();
            for (String used : uses(user)) {
                if (users.putIfAbsent(used, user) == null) {
                    queue.add(used);
                }
            }
        }
        if (!users.containsKey(to)) {
            return Optional.empty();
        }
        List<String> path = new ArrayList<>(List.of(to));
        while (!path.get(0).equals(from)) {
            path.add(0, users.get(path.get(0)));
        }
        return Optional.of(path);
    }
}
