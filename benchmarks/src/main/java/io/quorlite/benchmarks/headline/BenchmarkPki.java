package io.quorlite.benchmarks.headline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Creates P-256 certificates, like those of Quorlite's own CA, for servers that read their certificates from files. */
final class BenchmarkPki {
    private BenchmarkPki() {}

    /**
     * Writes {@code ca.crt}, {@code client.crt} and {@code client.key} to {@code directory}. The latter two also serve
     * as a server's certificate on loopback, and make their holder an administrator of a kube-apiserver.
     */
    static void create(Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        String create = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ";
        BuildTool.run(directory, List.of((create + "-subj /CN=ca -keyout ca.key -out ca.crt").split(" ")));
        BuildTool.run(
                directory,
                List.of((create + "-subj /O=system:masters/CN=node -keyout client.key -out client.crt -CA ca.crt"
                                + " -CAkey ca.key -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE")
                        .split(" ")));
    }
}
