package io.quorlite.testing.api;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Executable;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The program that copies the API classes of a release into {@code src/test/api-baseline.jar} of each library module.
 *
 * <p>The API is the entry points and every type that their public and protected signatures reach. japicmp compares only the classes
 * in a baseline, so all other classes may move or change. Run the program in the project's root, with the release on the class path.
 */
public final class ApiBaseline {
    private static final List<String> MODULES = List.of(
            "datastore-core", "datastore-jdbc", "datastore-sql-protocol", "datastore-testkit", "etcd-grpc-shim");

    private static final Pattern ENTRY_POINT = Pattern.compile(
            "io/quorlite/(datastore/\\w+|testkit/\\w+|etcd/EtcdServer|jdbc/Quorlite(Driver|DataSource))\\.class");

    private final Map<String, Class<?>> api = new TreeMap<>();

    private ApiBaseline() {}

    /**
     * Writes each library module's {@code api-baseline.jar}, against which japicmp checks API compatibility.
     *
     * @param jars the release's JARs
     */
    public static void main(String[] jars) throws IOException, ClassNotFoundException {
        ApiBaseline baseline = new ApiBaseline();
        for (String jar : jars) {
            baseline.addEntryPoints(jar);
        }
        for (String module : MODULES) {
            baseline.write(module);
        }
    }

    private void addEntryPoints(String jar) throws IOException, ClassNotFoundException {
        try (ZipFile classes = new ZipFile(jar)) {
            for (String file : classes.stream().map(ZipEntry::getName).toList()) {
                if (ENTRY_POINT.matcher(file).matches()) {
                    String name = file.substring(0, file.lastIndexOf('.')).replace('/', '.');
                    Class<?> type = Class.forName(name, false, ApiBaseline.class.getClassLoader());
                    if (isVisible(type.getModifiers())) {
                        add(type);
                    }
                }
            }
        }
    }

    private void add(@Nullable Type type) {
        if (type instanceof ParameterizedType generic) {
            add(generic.getRawType());
            addAll(generic.getActualTypeArguments());
        } else if (type instanceof WildcardType wildcard) {
            addAll(wildcard.getUpperBounds());
            addAll(wildcard.getLowerBounds());
        } else if (type instanceof GenericArrayType array) {
            add(array.getGenericComponentType());
        } else if (type instanceof Class<?> plain) {
            add(plain.getComponentType());
            if (plain.getName().startsWith("io.quorlite.") && api.putIfAbsent(plain.getName(), plain) == null) {
                addSignatures(plain);
            }
        }
    }

    private void addAll(Type @Nullable [] types) {
        if (types != null) {
            Arrays.stream(types).forEach(this::add);
        }
    }

    private void addSignatures(Class<?> type) {
        add(type.getGenericSuperclass());
        addAll(type.getGenericInterfaces());
        addAll(type.getPermittedSubclasses());
        add(type.getDeclaringClass());
        Arrays.stream(type.getDeclaredClasses())
                .filter(nested -> isVisible(nested.getModifiers()))
                .forEach(this::add);
        Arrays.stream(type.getDeclaredFields())
                .filter(field -> isVisible(field.getModifiers()))
                .forEach(field -> add(field.getGenericType()));
        Stream.<Executable>concat(
                        Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredConstructors()))
                .filter(method -> isVisible(method.getModifiers()))
                .forEach(method -> {
                    add(method.getAnnotatedReturnType().getType());
                    addAll(method.getGenericParameterTypes());
                    addAll(method.getGenericExceptionTypes());
                });
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private void write(String module) throws IOException {
        Path baseline = Path.of(module, "src", "test", "api-baseline.jar");
        List<Class<?>> types =
                api.values().stream().filter(type -> belongsTo(type, module)).toList();
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(baseline))) {
            for (Class<?> type : types) {
                ZipEntry entry = new ZipEntry(type.getName().replace('.', '/') + ".class");
                entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0)); // makes the baseline reproducible
                jar.putNextEntry(entry);
                try (InputStream bytes = type.getResourceAsStream("/" + entry.getName())) {
                    Objects.requireNonNull(bytes).transferTo(jar);
                }
            }
        }
        System.out.println(baseline + ": " + types.size() + " classes");
    }

    /**
     * Returns whether {@code type} belongs in the API baseline of {@code module}, normally because it comes from that
     * module's JAR. The package {@code io.quorlite.jdbc.session} is an exception: release 0.2 had it in the JDBC
     * driver's JAR, but it now belongs to {@code datastore-sql-protocol}.
     */
    private static boolean belongsTo(Class<?> type, String module) {
        return type.getPackageName().equals("io.quorlite.jdbc.session")
                ? module.equals("datastore-sql-protocol")
                : jarOf(type).startsWith(module + "-");
    }

    private static String jarOf(Class<?> type) {
        String location =
                type.getProtectionDomain().getCodeSource().getLocation().getPath();
        return location.substring(location.lastIndexOf('/') + 1);
    }
}
