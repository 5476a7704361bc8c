package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.ServerGroup;
import io.quorlite.benchmarks.servers.ServerUsage;
import io.quorlite.benchmarks.soak.cluster.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An etcd cluster with default settings, a quota of 8 GiB, and P-256 certificates like those of Quorlite. */
final class TlsEtcd implements TlsCluster {
    private final Path pki;
    private final ServerGroup group;

    TlsEtcd(Path program, Path directory) throws IOException {
        this.pki = directory.toAbsolutePath().resolve("pki");
        this.group = ServerGroup.etcdWithTls(program, directory, Members.SIZE, pki);
    }

    @Override
    public void start() throws IOException, InterruptedException {
        Files.createDirectories(pki);
        String create = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ";
        BuildTool.run(pki, List.of((create + "-subj /CN=ca -keyout ca.key -out ca.crt").split(" ")));
        BuildTool.run(
                pki,
                List.of((create + "-subj /CN=node -keyout client.key -out client.crt -CA ca.crt -CAkey ca.key"
                                + " -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE")
                        .split(" ")));
        group.start();
    }

    @Override
    public List<String> endpoints() {
        return group.clientPorts().stream()
                .map(port -> "https://127.0.0.1:" + port)
                .toList();
    }

    @Override
    public Path pki() {
        return pki;
    }

    @Override
    public List<ServerUsage> usage() {
        return group.usage();
    }

    @Override
    public void close() {
        group.close();
    }
}
