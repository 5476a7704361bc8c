package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.ServerUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** One or more nodes that require mutual TLS. Closing stops the nodes and deletes their files, also after a failed start. */
interface TlsCluster extends AutoCloseable {
    void start() throws IOException, InterruptedException;

    /** Returns the nodes' client URLs. */
    List<String> endpoints();

    /** Returns the directory that contains {@code ca.crt}, {@code client.crt} and {@code client.key}. */
    Path pki();

    /** Returns the resource use of each node. */
    List<ServerUsage> usage();

    @Override
    void close() throws IOException, InterruptedException;
}
