package io.quorlite.agent.cli;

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
final class ConfigOptions {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration file (default: config.yaml in the data directory).")
    @Nullable Path config;

    @Option(names = "--name", description = "This node's name (default: default).")
    @Nullable String name;

    @Option(
            names = "--advertise",
            paramLabel = "HOST",
            description = "The address, or name, at which others reach this node.")
    @Nullable String advertise;

    @Option(
            names = "--listen-client",
            paramLabel = "HOST:PORT",
            description = "Where it serves the etcd v3 API (default: 127.0.0.1:2379).")
    @Nullable String listenClient;

    @Option(
            names = "--listen-peer",
            paramLabel = "HOST:PORT",
            description = "Where it listens for its peers (default: its address in --initial-cluster).")
    @Nullable String listenPeer;

    @Option(
            names = "--listen-admin",
            paramLabel = "HOST:PORT",
            description = "Where it serves its admin API over TLS (default: port 2382 of its address).")
    @Nullable String listenAdmin;

    @Option(
            names = "--cors",
            paramLabel = "ORIGIN",
            description = "Whose web pages may use the etcd API from their readers' browsers, such as"
                    + " https://ui.example.org (default: none).")
    @Nullable String cors;

    @Option(names = "--voters", paramLabel = "N", description = "How many members vote: 3, 5 or 7 (default: 3).")
    @Nullable String voters;

    @Option(names = "--standbys", paramLabel = "N", description = "How many wait to take a vote (default: 3).")
    @Nullable String standbys;

    @Option(names = "--failure-domain", paramLabel = "NAME", description = "What fails together with this node.")
    @Nullable String failureDomain;

    @Option(
            names = "--election-timeout",
            paramLabel = "MILLIS",
            description =
                    "How long an election may take; a leader that only falls silent is replaced after four to eight times"
                            + " that (default: 500).")
    @Nullable String electionTimeout;

    @Option(
            names = "--watch-progress-notify-interval",
            paramLabel = "DURATION",
            description = "How often a silent watch that wants it is told of progress (default: 1m).")
    @Nullable String watchProgressInterval;

    @Option(
            names = "--quota",
            paramLabel = "SIZE",
            description = "How large the data may grow before writes are refused (default: 8GiB).")
    @Nullable String quota;

    @Option(
            names = "--sql-quota",
            paramLabel = "SIZE",
            description = "How large SQL databases may grow together; 0: as large as the disk has room (default: 0).")
    @Nullable String sqlQuota;

    @Option(
            names = "--snapshot-entries",
            paramLabel = "N",
            description = "After how many log entries the Raft log is compacted (default: 10000).")
    @Nullable String snapshotEntries;

    @Option(
            names = "--log-tail-entries",
            paramLabel = "N",
            description = "How many of them are kept for members that lag a little (default: 5000).")
    @Nullable String logTailEntries;

    @Option(
            names = "--max-request-bytes",
            paramLabel = "SIZE",
            description = "How large a write may be, the same for all members (default: 1.5MiB).")
    @Nullable String maxRequestBytes;

    @Option(
            names = "--max-txn-ops",
            paramLabel = "N",
            description = "How many operations a transaction may have (default: 128).")
    @Nullable String maxTxnOps;

    @Option(
            names = "--auto-compaction-mode",
            paramLabel = "MODE",
            description = "What the retention counts: periodic for time, revision for revisions (default: periodic).")
    @Nullable String compactionMode;

    @Option(
            names = "--auto-compaction-retention",
            paramLabel = "N",
            description =
                    "How much history is kept, such as 8h or 10000 revisions; older one the leader compacts. 0: none"
                            + " is compacted by itself, as a Kubernetes API server does that (default: 0).")
    @Nullable String compactionRetention;

    @Option(
            names = "--auth-token",
            paramLabel = "KIND",
            description = "How users who gave their password are known from then on: simple, or"
                    + " jwt,sign-method=RS256,priv-key=FILE, the same for all members (default: simple).")
    @Nullable String authToken;

    @Option(names = "--log-level", paramLabel = "LEVEL", description = "error, warn, info, debug or trace.")
    @Nullable String logLevel;

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description = "text, or json: an object on each line (default: text).")
    @Nullable String logFormat;

    /**
     * Returns the settings that were given on the command line itself. Environment variables are read later by
     * {@code Configuration}.
     */
    Map<Key, String> given(AgentCommand command) {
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
     * Returns the data directory from the option, the environment or the {@code --config} file, or else
     * {@code otherwise}.
     */
    Path dataDirectory(AgentCommand command, Path otherwise) {
        return source(command).dataDirectory(command.global.dataDirectory, otherwise);
    }
}
