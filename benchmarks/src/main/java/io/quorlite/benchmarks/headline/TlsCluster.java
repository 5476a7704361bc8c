package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.ServerUsage;
import java.nio.file.Path;
import java.util.List;

/** One or more nodes that require mutual TLS. */
interface TlsCluster extends Servers {
    /** Returns the nodes' client URLs. */
    List<String> endpoints();

    /** Returns the directory that contains {@code ca.crt}, {@code client.crt} and {@code client.key}. */
    Path pki();

    /** Returns the resource use of each node. */
    List<ServerUsage> usage();
}
