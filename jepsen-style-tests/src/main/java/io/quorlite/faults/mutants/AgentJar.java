package io.quorlite.faults.mutants;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import net.bytebuddy.ByteBuddy;

/**
 * The jar that {@code -javaagent} loads to inject a bug into a node. It contains only a manifest, whose class path
 * points to this module's classes and Byte Buddy. It therefore works with both class folders and jars.
 */
public final class AgentJar {
    private AgentJar() {}

    /** Writes the jar to {@code file}. */
    public static void write(Path file) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue("Premain-Class", MutantAgent.class.getName());
        main.put(Attributes.Name.CLASS_PATH, codeLocation(MutantAgent.class) + " " + codeLocation(ByteBuddy.class));
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            jar.finish();
        }
    }

    /**
     * Returns the JVM option that injects the bug of {@code mutant} into a node.
     *
     * @param jar a jar created by {@link #write}
     */
    public static String option(Path jar, Mutant mutant) {
        return "-javaagent:" + jar.toAbsolutePath() + "=" + mutant.name();
    }

    private static String codeLocation(Class<?> known) throws IOException {
        try {
            return known.getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI()
                    .toString();
        } catch (URISyntaxException e) {
            throw new IOException("cannot locate the jar or folder that contains " + known, e);
        }
    }
}
