package io.quorlite.benchmarks.headline;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The scenario to measure, and its programs.
 *
 * @param launcher Quorlite's {@code node-agent} script
 * @param baseline kine in the scenario of that name, and otherwise etcd; null to measure only Quorlite
 * @param apiServer the kube-apiserver, for the scenario of that name
 * @param keys the number of keys in the scale scenario
 */
public record HeadlineSettings(
        HeadlineScenario scenario, Path launcher, @Nullable Path baseline, Path apiServer, int keys) {
    /** Returns Quorlite's {@code etcd} command, which is stored beside the launcher. */
    Path etcdCommand() throws IOException {
        return launcher.toRealPath().resolveSibling("etcd");
    }
}
