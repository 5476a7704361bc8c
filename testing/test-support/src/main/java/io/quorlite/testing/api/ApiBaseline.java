package io.quorlite.testing.api;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * The program that copies the API classes of a release into {@code src/test/api-baseline.jar} of each library module.
 *
 * <p>The API is every public or protected type outside {@code internal} packages, except the generated gRPC classes.
 * japicmp compares only the classes in a baseline, so all other classes may move or change. Run the program in the
 * project's root, with the release on the class path.
 */
public final class ApiBaseline {
    /** The libraries' directories, each of which is named after its artifact. */
    public static final List<String> LIBRARIES = List.of(
            "datastore-core",
            "clients/datastore-sql-protocol",
            "clients/datastore-jdbc",
            "clients/datastore-client",
            "testing/datastore-testkit",
            "etcd-grpc-shim",
            "quorlite-node",
            "clients/quorlite-spring-boot-starter");

    private static final Pattern API_CLASS =
            Pattern.compile("io/quorlite/(?!etcd/proto/|(.*/)?internal/)[\\w/$]+\\.class");

    private ApiBaseline() {}

    /**
     * Writes each library module's {@code api-baseline.jar}, against which japicmp checks API compatibility, and the
     * list of {@link ShownNames}.
     *
     * @param arguments a directory with the release's {@code README.md} and {@code docs}, and then the release's JARs;
     *     those that are not a library of Quorlite are ignored
     */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        List<Class<?>> api = new ArrayList<>();
        for (String library : LIBRARIES) {
            Path jar = List.of(arguments).stream()
                    .skip(1)
                    .map(Path::of)
                    .filter(file -> String.valueOf(file.getFileName())
                            .startsWith(Path.of(library).getFileName() + "-"))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "no argument is the JAR of " + library + "; pass all JARs of the release"));
            api.addAll(write(jar, Path.of(library, "src", "test", "api-baseline.jar")));
        }
        Files.write(ShownNames.FILE, ShownNames.find(Path.of(arguments[0]), api));
    }

    private static List<Class<?>> write(Path jar, Path baseline) throws IOException, ClassNotFoundException {
        try (ZipFile release = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(baseline))) {
            List<Class<?>> types = apiTypes(release);
            for (Class<?> type : types) {
                String file = type.getName().replace('.', '/') + ".class";
                ZipEntry entry = new ZipEntry(file);
                entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0)); // makes the baseline reproducible
                out.putNextEntry(entry);
                try (InputStream bytes = release.getInputStream(release.getEntry(file))) {
                    bytes.transferTo(out);
                }
            }
            System.out.println(baseline + ": " + types.size() + " classes");
            return types;
        }
    }

    private static List<Class<?>> apiTypes(ZipFile release) throws ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (String file : release.stream().map(ZipEntry::getName).sorted().toList()) {
            if (API_CLASS.matcher(file).matches()) {
                String name = file.substring(0, file.lastIndexOf('.')).replace('/', '.');
                Class<?> type = Class.forName(name, false, ApiBaseline.class.getClassLoader());
                if (isVisible(type)) {
                    types.add(type);
                }
            }
        }
        return types;
    }

    private static boolean isVisible(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return (Modifier.isPublic(type.getModifiers()) || Modifier.isProtected(type.getModifiers()))
                && (outer == null || isVisible(outer));
    }
}
