package io.quorlite.agent.etcd.flags;

import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.node.internal.host.config.Version;

/** The texts of {@code etcd --help} and {@code etcd --version}, in the layout that launchers and scripts parse. */
public final class EtcdHelp {
    public static final String USAGE = """
            Usage:

              etcd [flags]
                Runs a Quorlite node with etcd's flags. A flag may also be set as ETCD_FLAG_NAME.

              etcd --config-file FILE
                Runs a Quorlite node with etcd's configuration file.

              etcd --quorlite-check [flags]
                Checks beside a running etcd whether Quorlite could take over its data.

              etcd --version
              etcd -h | --help
            """;

    private EtcdHelp() {}

    /** Returns the version text. Scripts take the third word as etcd's version. */
    public static String version() {
        return "etcd Version: " + EtcdServerConfig.DEFAULT_VERSION + "\n"
                + "Quorlite Version: " + Version.current() + " (this program is Quorlite, which serves etcd's API)\n"
                + "Java Version: " + Runtime.version() + "\n";
    }

    public static String help() {
        StringBuilder text = new StringBuilder(USAGE).append("\nFlags:\n");
        for (EtcdFlag flag : EtcdFlag.values()) {
            text.append("  ").append(flag).append(" '").append(flag.defaultValue());
            text.append("'\n    ").append(flag.description()).append('\n');
        }
        String reason = "";
        for (UnsupportedFlag flag : UnsupportedFlag.ALL) {
            if (!flag.reason().equals(reason)) {
                reason = flag.reason();
                text.append(flag.handling().name().startsWith("IGNORED") ? "\nIgnored: " : "\nRefused: ");
                text.append(reason).append(".\n");
            }
            text.append("  ").append(flag).append('\n');
        }
        return text.append("\nA flag may also have the prefix --experimental-, as in etcd 3.5.\n")
                .toString();
    }
}
