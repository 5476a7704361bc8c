package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.config.Key;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/**
 * The command-line options that override configuration settings. A setting without an option comes from the
 * environment, the files, or its default.
 */
public final class ConfigOptions {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration file (default: config.yaml in the data directory).")
    @Nullable Path config;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "This node's name, fixed by init or join (default: the host name; 'default' for run).")
    @Nullable String name;

    @Option(
            names = "--advertise",
            paramLabel = "HOST",
            description = "The address or host name at which other nodes and clients reach this node.")
    @Nullable String advertise;

    @Option(
            names = "--listen-client",
            paramLabel = "HOST:PORT",
            description = "The listen addresses of the etcd v3 API, separated by commas (default: port 2379;"
                    + " 127.0.0.1:2379 for run).")
    @Nullable String listenClient;

    @Option(
            names = "--listen-peer",
            paramLabel = "HOST:PORT",
            description = "The listen address for Raft traffic (default: port 2380, or this node's address in"
                    + " --initial-cluster).")
    @Nullable String listenPeer;

    @Option(
            names = "--listen-admin",
            paramLabel = "HOST:PORT",
            description =
                    "The listen address of the admin API, which uses TLS (default: port 2382 of this node's address).")
    @Nullable String listenAdmin;

    @Option(
            names = "--cors",
            paramLabel = "ORIGIN",
            description = "The CORS origins that may use the etcd API, such as https://ui.example.org, or * for all"
                    + " (default: none).")
    @Nullable String cors;

    @Option(names = "--voters", paramLabel = "N", description = "The target number of voters: 3, 5 or 7 (default: 3).")
    @Nullable String voters;

    @Option(
            names = "--standbys",
            paramLabel = "N",
            description =
                    "The target number of standbys, which can be promoted to replace a voter: 0 to 6 (default: 3).")
    @Nullable String standbys;

    @Option(
            names = "--failure-domain",
            paramLabel = "NAME",
            description = "This node's failure domain, such as a rack or site.")
    @Nullable String failureDomain;

    @Option(
            names = "--election-timeout",
            paramLabel = "TIME",
            description = "The Raft election timeout; an unresponsive leader is replaced after four to eight times"
                    + " this value (default: 500ms).")
    @Nullable String electionTimeout;

    @Option(
            names = "--watch-progress-notify-interval",
            paramLabel = "DURATION",
            description = "The interval of progress notifications on idle watches that request them (default: 1m).")
    @Nullable String watchProgressInterval;

    @Option(
            names = "--quota",
            paramLabel = "SIZE",
            description =
                    "The storage quota for keys and their history, above which writes are rejected (default: 8GiB).")
    @Nullable String quota;

    @Option(
            names = "--sql-quota",
            paramLabel = "SIZE",
            description = "The storage quota for all SQL databases together; 0 means no quota (default: 0).")
    @Nullable String sqlQuota;

    @Option(
            names = "--snapshot-entries",
            paramLabel = "N",
            description = "The number of entries between compactions of the Raft log (default: 10000).")
    @Nullable String snapshotEntries;

    @Option(
            names = "--log-tail-entries",
            paramLabel = "N",
            description = "The number of entries that a Raft log compaction keeps for lagging nodes (default: 5000).")
    @Nullable String logTailEntries;

    @Option(
            names = "--max-request-bytes",
            paramLabel = "SIZE",
            description = "The maximum size of a write request; use the same value on all nodes (default: 1.5MiB).")
    @Nullable String maxRequestBytes;

    @Option(
            names = "--max-txn-ops",
            paramLabel = "N",
            description = "The maximum number of operations in an etcd transaction (default: 128).")
    @Nullable String maxTxnOps;

    @Option(
            names = "--auto-compaction-mode",
            paramLabel = "MODE",
            description = "The unit of the compaction retention: periodic for time, revision for revisions"
                    + " (default: periodic).")
    @Nullable String compactionMode;

    @Option(
            names = "--auto-compaction-retention",
            paramLabel = "TIME|N",
            description = "The history that automatic compaction keeps, such as 8h or 10000 revisions; 0 disables"
                    + " it, which suits Kubernetes because its API server compacts (default: 0).")
    @Nullable String compactionRetention;

    @Option(
            names = "--auth-token",
            paramLabel = "KIND",
            description = "The type of authentication token: simple, or jwt,sign-method=RS256,priv-key=FILE; use"
                    + " the same value on all nodes (default: simple).")
    @Nullable String authToken;

    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            description = "The log level: error, warn, info, debug or trace (default: info).")
    @Nullable String logLevel;

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description = "The log format: text, or json for one object per line (default: text).")
    @Nullable String logFormat;

    /**
     * Returns the settings that were given as options on the command line. Values from environment variables are
     * excluded, because {@code Configuration} reads those later.
     */
    public Map<Key, String> given(AgentCommand command) {
        ParseResult parsed = command.spec.commandLine().getParseResult();
        Map<Key, String> given = new EnumMap<>(Key.class);
        for (Key key : Key.values()) {
            if (!key.option().isEmpty() && parsed.hasMatchedOption(key.option())) {
                given.put(
                        key, String.join(",", parsed.matchedOption(key.option()).originalStringValues()));
            }
        }
        return given;
    }

    SettingsSource source(AgentCommand command) {
        return new SettingsSource(config, given(command));
    }

    Path file(DataFolder folder) {
        return config == null ? folder.config() : config;
    }

    Configuration load(AgentCommand command, DataFolder folder) {
        return source(command).load(folder, command.global.output.isMachine() ? null : command.err());
    }

    /**
     * Returns the data directory that is set by {@code --data-dir}, the environment or the {@code --config} file, or
     * {@code otherwise} if none of them sets it.
     */
    Path dataDirectory(AgentCommand command, Path otherwise) {
        return source(command).dataDirectory(command.global.dataDirectory, otherwise);
    }
}
