package io.quorlite.benchmarks.headline;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The scenario to measure, and its programs.
 *
 * @param launcher Quorlite's {@code node-agent} script
 * @param etcd null to leave etcd out
 * @param kine null to leave kine out
 * @param apiServer the kube-apiserver, for the apiserver and wear scenarios
 * @param data the cluster and its data in the scale and join scenarios
 * @param wearTime how long the wear scenario counts
 */
public record HeadlineSettings(
        HeadlineScenario scenario,
        Path launcher,
        @Nullable Path etcd,
        @Nullable Path kine,
        Path apiServer,
        LargeData data,
        Duration wearTime) {
    /**
     * A large data set.
     *
     * @param members the size of the cluster before a node joins
     */
    public record LargeData(int members, int keys, int valueBytes) {}

    /** Returns the program that takes turns with Quorlite, or null to measure only Quorlite. */
    @Nullable Path baseline() {
        return scenario == HeadlineScenario.KINE ? kine : etcd;
    }

    /** Returns Quorlite's {@code etcd} command, which is stored beside the launcher. */
    Path etcdCommand() throws IOException {
        return launcher.toRealPath().resolveSibling("etcd");
    }
}
