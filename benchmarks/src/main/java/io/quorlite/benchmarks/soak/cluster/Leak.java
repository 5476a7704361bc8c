package io.quorlite.benchmarks.soak.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;

/**
 * A resource that one node leaks on purpose, to test that the soak test detects it. {@link LeakAgent} is loaded into
 * that node's JVM; the product contains no code for this.
 */
public enum Leak {
    NONE,
    MEMORY,
    DESCRIPTORS,
    THREADS,
    DISK;

    /** The 1-based number of the node into which the deliberate leak is injected. */
    static final int NODE = 2;

    /**
     * How many times the resource is leaked per run, regardless of the run's duration: enough to be detected, but not
     * enough to crash the node.
     */
    private static final double TIMES = 200;

    /**
     * Writes the JAR of the Java agent that leaks this resource to {@code folder}, and returns the JVM option that
     * loads the agent.
     *
     * @param seconds the duration of the run
     */
    String jvmOption(Path folder, double seconds) throws IOException {
        Path jar = folder.resolve("leak.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", LeakAgent.class.getName());
        String agent = LeakAgent.class.getName().replace('.', '/') + ".class";
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream classes = new JarOutputStream(file, manifest);
                InputStream bytes =
                        Objects.requireNonNull(LeakAgent.class.getClassLoader().getResourceAsStream(agent))) {
            classes.putNextEntry(new ZipEntry(agent));
            bytes.transferTo(classes);
        }
        long everyMillis = Math.round(seconds * 1e3 / TIMES);
        return "-javaagent:" + jar + "="
                + String.join(":", name().toLowerCase(Locale.ROOT), Long.toString(everyMillis), folder + "/n" + NODE);
    }
}
