package io.quorlite.testing.api;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names of a release's Java API that its manual shows as code: {@code Type}, {@code Type.member} and {@code new
 * Type}. Overloads share a name.
 *
 * <p>An example such as {@code store.databases().names()} uses a type without naming it. A member therefore counts if
 * the manual has its name, and its type is either named or in the signature of another member that counts. The type of
 * such a member counts too.
 */
public final class ShownNames {
    /** The list for the previous release, relative to the project's root. */
    public static final Path FILE = Path.of("testing/system-tests/src/test/api-shown-names.txt");

    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");
    private static final Pattern CODE = Pattern.compile("(?s:```java\n.*?```)|`[^`\n]+`");

    private ShownNames() {}

    /** Returns a type's name without its package, such as {@code Op.Put} for {@code io.quorlite.mvcc.Op$Put}. */
    public static String nameOf(String binaryName) {
        return binaryName.substring(binaryName.lastIndexOf('.') + 1).replace('$', '.');
    }

    /** Finds the shown names, given a directory with a release's {@code README.md} and {@code docs}. */
    static SortedSet<String> find(Path release, List<Class<?>> api) throws IOException {
        String code = code(release);
        SortedSet<String> shown = new TreeSet<>();
        Deque<Class<?>> used = new ArrayDeque<>();
        for (Class<?> type : api) {
            String name = nameOf(type.getName());
            Stream.of(name, "new " + name).filter(word -> has(code, word)).forEach(shown::add);
            if (shown.contains(name)) {
                used.add(type);
            }
        }
        Set<Class<?>> seen = new HashSet<>(used);
        while (!used.isEmpty()) {
            Class<?> type = used.remove();
            for (Field field : type.getFields()) {
                if (api.contains(field.getDeclaringClass()) && has(code, field.getName())) {
                    addWithType(shown, field);
                }
            }
            for (Method method : type.getMethods()) {
                if (api.contains(method.getDeclaringClass()) && isMethod(code, method.getName())) {
                    addWithType(shown, method);
                    api.stream()
                            .filter(other -> has(method.toGenericString(), other.getName()) && seen.add(other))
                            .forEach(used::add);
                }
            }
        }
        return shown;
    }

    private static void addWithType(Set<String> shown, Member member) {
        String type = nameOf(member.getDeclaringClass().getName());
        shown.add(type);
        shown.add(type + "." + member.getName());
    }

    /** Returns the Java examples and the inline code of the pages for users. */
    private static String code(Path release) throws IOException {
        StringBuilder code = new StringBuilder();
        try (Stream<Path> files = Files.walk(release)) {
            for (Path file : files.toList()) {
                String name = release.relativize(file).toString();
                if (name.endsWith(".java")) {
                    code.append(Files.readString(file));
                } else if (name.endsWith(".md")
                        && !name.matches("docs/(adr/|development/|reference/api-stability).*")) {
                    CODE.matcher(Files.readString(file)).results().forEach(found -> code.append(found.group()));
                }
            }
        }
        return code.toString();
    }

    /** Returns whether the code calls a method or names it alone, as opposed to using the word in a command. */
    private static boolean isMethod(String code, String name) {
        return !OF_EVERY_OBJECT.contains(name)
                && has(code, name)
                && Stream.of(name + "(", "." + name, "::" + name, "`" + name + "`")
                        .anyMatch(code::contains);
    }

    private static boolean has(String text, String words) {
        return Pattern.compile(Pattern.quote(words) + "\\b(?<=\\b" + Pattern.quote(words) + ")")
                .matcher(text)
                .find();
    }
}
