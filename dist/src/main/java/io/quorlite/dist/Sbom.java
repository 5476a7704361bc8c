package io.quorlite.dist;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Builds the software bill of materials (SBOM) of a release archive from Maven's dependency list. Adds the hashes of
 * the files in the archive and the components that are not Maven dependencies, such as the Java runtime.
 * {@code bin/archive} runs it on the JDK that provides the bundled runtime.
 */
final class Sbom {
    private final JsonArray components;
    private final Path lib;

    private Sbom(JsonArray components, Path lib) {
        this.components = components;
        this.lib = lib;
    }

    /**
     * Writes the SBOM.
     *
     * @param args Maven's dependency list; the archive's root directory; the POM of the repackaged Raft library; the
     *     output file; the modules of another JDK from which the runtime was linked, or an empty string
     */
    public static void main(String[] args) throws Exception {
        JsonObject bill = new Gson().fromJson(Files.readString(Path.of(args[0])), JsonObject.class);
        JsonObject subject = bill.getAsJsonObject("metadata").getAsJsonObject("component");
        subject.addProperty("type", "application");
        Sbom sbom = new Sbom(bill.getAsJsonArray("components"), Path.of(args[1], "lib"));
        sbom.compareWithFiles();
        sbom.removeRegistries();
        sbom.correctLicenses();
        sbom.addContents(Files.readString(Path.of(args[2])));
        sbom.addRuntime(Path.of(args[1], "runtime/release"), args[4].isEmpty());
        Gson gson = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();
        Files.writeString(Path.of(args[3]), gson.toJson(bill) + "\n");
    }

    /** Checks that the listed dependencies and the JARs in {@code lib} match exactly, and records each JAR's hash. */
    private void compareWithFiles() throws Exception {
        Set<String> unlisted = new TreeSet<>();
        try (Stream<Path> jars = Files.list(lib)) {
            jars.map(jar -> jar.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .forEach(unlisted::add);
        }
        for (JsonElement element : components) {
            JsonObject component = element.getAsJsonObject();
            String name = text(component, "name").replace("-jdk18on", "") + "-" + text(component, "version") + ".jar";
            if (!unlisted.remove(name)) {
                throw new IllegalStateException(name + " is a dependency but is missing from " + lib);
            }
            setHash(component, lib.resolve(name));
        }
        if (!unlisted.isEmpty()) {
            throw new IllegalStateException("unlisted files in " + lib + ": " + unlisted);
        }
    }

    private static void setHash(JsonObject component, Path file) throws Exception {
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
        boolean fetched = !text(component, "group").equals("io.quorlite");
        if (fetched && !component.get("hashes").toString().contains(hash)) {
            JsonObject pedigree = new JsonObject();
            pedigree.addProperty(
                    "notes",
                    "repackaged to remove signatures or other platforms' native libraries, or to add stack maps");
            component.add("pedigree", pedigree);
        }
        JsonArray hashes = new JsonArray();
        JsonObject sha256 = new JsonObject();
        sha256.addProperty("alg", "SHA-256");
        sha256.addProperty("content", hash);
        hashes.add(sha256);
        component.add("hashes", hashes);
    }

    /**
     * Removes the addresses of the registries to which the dependencies were uploaded. Scanners use the package URL.
     */
    private void removeRegistries() {
        for (JsonElement component : components) {
            JsonArray references = component.getAsJsonObject().getAsJsonArray("externalReferences");
            if (references != null) {
                references
                        .asList()
                        .removeIf(reference ->
                                text(reference.getAsJsonObject(), "type").startsWith("distribution"));
            }
        }
    }

    /**
     * Corrects JLine's license. Its POM says "The BSD License", which the Maven plugin takes for the four-clause one.
     */
    private void correctLicenses() {
        for (String name : List.of("jline-reader", "jline-terminal")) {
            named(name).add("licenses", library(name, "", "BSD-3-Clause").get("licenses"));
        }
    }

    /** Adds the components that are shaded into or bundled with other JARs, which scanners would otherwise miss. */
    private void addContents(String enginePom) throws IOException {
        within("quorlite-raft-engine", "com.alipay.sofa", "jraft-core", property(enginePom, "jraft"), "Apache-2.0");
        within(
                "quorlite-raft-engine",
                "com.google.protobuf",
                "protobuf-java",
                property(enginePom, "jraft.protobuf"),
                "BSD-3-Clause");
        String netty = nettyVersion();
        for (String part : List.of("buffer", "codec-http", "codec-http2", "common", "handler", "transport")) {
            within("grpc-netty-shaded", "io.netty", "netty-" + part, netty, "Apache-2.0");
        }
        for (String name : List.of("netty-tcnative", "BoringSSL")) {
            JsonObject tls = library(name, "", "Apache-2.0");
            tls.remove("version"); // gRPC's JAR does not state these versions
            add(named("grpc-netty-shaded"), tls);
        }

        JsonObject sqlite = named("sqlite-jdbc");
        String version = text(sqlite, "version").replaceFirst("^(\\d+\\.\\d+\\.\\d+).*", "$1");
        JsonObject engine = library("SQLite", version, "blessing");
        engine.addProperty("cpe", "cpe:2.3:a:sqlite:sqlite:" + version + ":*:*:*:*:*:*:*");
        add(sqlite, engine);
        JsonObject binding = named("zstd-jni");
        String zstdVersion = text(binding, "version").replaceFirst("-\\d+$", "");
        JsonObject zstd = library("Zstandard", zstdVersion, "BSD-3-Clause");
        zstd.addProperty("cpe", "cpe:2.3:a:facebook:zstandard:" + zstdVersion + ":*:*:*:*:*:*:*");
        add(binding, zstd);
    }

    private void within(String outer, String group, String name, String version, String license) {
        JsonObject inner = library(name, version, license);
        inner.addProperty("group", group);
        inner.addProperty("purl", "pkg:maven/" + group + "/" + name + "@" + version + "?type=jar");
        add(named(outer), inner);
    }

    private static void add(JsonObject outer, JsonObject inner) {
        if (!outer.has("components")) {
            outer.add("components", new JsonArray());
        }
        outer.getAsJsonArray("components").add(inner);
    }

    /** Returns the version of the Netty that is shaded into gRPC. All Netty modules share that version. */
    private String nettyVersion() throws IOException {
        Path jar = lib.resolve("grpc-netty-shaded-" + text(named("grpc-netty-shaded"), "version") + ".jar");
        Properties versions = new Properties();
        try (ZipFile zip = new ZipFile(jar.toFile());
                InputStream stream = zip.getInputStream(
                        zip.getEntry("META-INF/io.grpc.netty.shaded.io.netty.versions.properties"))) {
            versions.load(stream);
        }
        return versions.getProperty("netty-common.version");
    }

    /**
     * Adds the bundled Java runtime.
     *
     * @param release the runtime's file {@code release}, which names neither the vendor nor the build
     * @param ofThisJdk whether the runtime was linked from the modules of the running JDK
     */
    private void addRuntime(Path release, boolean ofThisJdk) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(Files.readString(release)));
        String version = properties.getProperty("JAVA_VERSION").replace("\"", "");
        JsonObject runtime = component(
                "platform",
                "OpenJDK",
                ofThisJdk ? System.getProperty("java.runtime.version") : version,
                "expression",
                new JsonPrimitive("GPL-2.0-only WITH Classpath-exception-2.0"));
        if (ofThisJdk) {
            runtime.addProperty("publisher", System.getProperty("java.vendor"));
        }
        runtime.addProperty("cpe", "cpe:2.3:a:oracle:openjdk:" + version + ":*:*:*:*:*:*:*");
        components.add(runtime);
    }

    private static JsonObject library(String name, String version, String license) {
        JsonObject id = new JsonObject();
        id.addProperty("id", license);
        return component("library", name, version, "license", id);
    }

    /**
     * Creates an SBOM component.
     *
     * @param license a license object if {@code kind} is "license", an SPDX string if it is "expression"
     */
    private static JsonObject component(String type, String name, String version, String kind, JsonElement license) {
        JsonObject choice = new JsonObject();
        choice.add(kind, license);
        JsonArray licenses = new JsonArray();
        licenses.add(choice);
        JsonObject component = new JsonObject();
        component.addProperty("type", type);
        component.addProperty("name", name);
        component.addProperty("version", version);
        component.add("licenses", licenses);
        return component;
    }

    private JsonObject named(String name) {
        for (JsonElement component : components) {
            if (text(component.getAsJsonObject(), "name").equals(name)) {
                return component.getAsJsonObject();
            }
        }
        throw new IllegalStateException("unknown dependency: " + name);
    }

    private static String property(String pom, String name) {
        Matcher version = Pattern.compile("<" + Pattern.quote(name) + "\\.version>([^<]+)<")
                .matcher(pom);
        if (!version.find()) {
            throw new IllegalStateException("cannot find the version of " + name);
        }
        return version.group(1);
    }

    private static String text(JsonObject object, String member) {
        return object.get(member).getAsString();
    }
}
