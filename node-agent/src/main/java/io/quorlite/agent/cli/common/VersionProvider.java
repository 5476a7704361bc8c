package io.quorlite.agent.cli.common;

import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.node.internal.host.config.Version;
import picocli.CommandLine.IVersionProvider;

/** The output of {@code --version}: the version of this binary, and the etcd version that a node reports. */
public final class VersionProvider implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"node-agent " + Version.current() + " (etcd API " + EtcdServerConfig.DEFAULT_VERSION + ")"
        };
    }
}
