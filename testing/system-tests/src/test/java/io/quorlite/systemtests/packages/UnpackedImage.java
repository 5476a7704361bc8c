package io.quorlite.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/**
 * A container image that was unpacked from an OCI archive.
 *
 * @param root the root file system, with all layers applied
 * @param environment the image's environment variables, each as {@code NAME=value}
 * @param command the image's default command
 * @param compressed whether the layers were compressed with gzip
 */
record UnpackedImage(
        Path root, List<String> environment, List<String> command, String workingDirectory, boolean compressed) {

    /** Unpacks {@code archive} into {@code folder}, and verifies every size and digest as a container engine does. */
    static UnpackedImage of(Path archive, Path folder) throws Exception {
        Path layout = Files.createDirectory(folder.resolve("layout"));
        Path root = Files.createDirectory(folder.resolve("root"));
        extract(archive, layout);
        JsonObject index = json(layout.resolve("index.json")).getAsJsonObject();
        JsonObject manifest =
                json(blob(layout, index.getAsJsonArray("manifests").get(0))).getAsJsonObject();
        Path configFile = blob(layout, manifest.get("config"));
        JsonObject config = json(configFile).getAsJsonObject();

        boolean compressed = false;
        List<String> diffIds = new ArrayList<>();
        List<String> layerFiles = new ArrayList<>();
        for (JsonElement descriptor : manifest.getAsJsonArray("layers")) {
            Path layer = blob(layout, descriptor);
            compressed =
                    descriptor.getAsJsonObject().get("mediaType").getAsString().endsWith("+gzip");
            diffIds.add(digest(layer, compressed));
            layerFiles.add(layout.relativize(layer).toString());
            extract(layer, root);
        }
        assertThat(strings(config.getAsJsonObject("rootfs").getAsJsonArray("diff_ids")))
                .isEqualTo(diffIds);

        JsonObject docker =
                json(layout.resolve("manifest.json")).getAsJsonArray().get(0).getAsJsonObject();
        assertThat(layout.resolve(docker.get("Config").getAsString())).isEqualTo(configFile);
        assertThat(strings(docker.getAsJsonArray("Layers"))).isEqualTo(layerFiles);

        JsonObject process = config.getAsJsonObject("config");
        return new UnpackedImage(
                root,
                strings(process.getAsJsonArray("Env")),
                strings(process.getAsJsonArray("Cmd")),
                process.get("WorkingDir").getAsString(),
                compressed);
    }

    private static Path blob(Path layout, JsonElement descriptor) throws Exception {
        String digest = descriptor.getAsJsonObject().get("digest").getAsString();
        Path blob = layout.resolve("blobs/" + digest.replace(':', '/'));
        assertThat(blob).hasSize(descriptor.getAsJsonObject().get("size").getAsLong());
        assertThat(digest(blob, false)).isEqualTo(digest);
        return blob;
    }

    private static String digest(Path file, boolean decompress) throws Exception {
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = new DigestInputStream(decompress ? new GZIPInputStream(raw, 1 << 16) : raw, sha256)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return "sha256:" + HexFormat.of().formatHex(sha256.digest());
    }

    private static void extract(Path tar, Path into) throws IOException, InterruptedException {
        CommandResult extracted = RunningCommand.start(
                        Path.of("tar"), into.resolve(".."), Map.of(), "-xpf", tar.toString(), "-C", into.toString())
                .await(120);
        assertThat(extracted.exitCode()).as(extracted.all()).isZero();
    }

    private static JsonElement json(Path file) throws IOException {
        return JsonParser.parseString(Files.readString(file));
    }

    private static List<String> strings(JsonArray array) {
        return array.asList().stream().map(JsonElement::getAsString).toList();
    }
}
