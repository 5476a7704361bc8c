package io.quorlite.agent.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A configuration setting, with its path in the file, command-line option, environment variable and default. */
public enum Key {
    API_VERSION("apiVersion", "", Configuration.API_VERSION, "the form of this file"),
    NAME("name", "--name", "", "this node's name, from init or join on"),
    DATA_DIR("dataDir", "--data-dir", "", "where its data is; in a file given with --config only"),
    LISTEN_CLIENT("listen.client", "--listen-client", "", "where it serves the etcd v3 API: host:port, or several"),
    LISTEN_PEER("listen.peer", "--listen-peer", "", "where it listens for the other members"),
    LISTEN_ADMIN("listen.admin", "--listen-admin", "", "where it serves its admin API"),
    CORS(
            "listen.cors",
            "--cors",
            "",
            "whose web pages may use the etcd API from their readers' browsers: origins, or * for all"),
    ADVERTISE_HOST("advertise.host", "--advertise", "", "the address, or name, that others reach it at"),
    VOTERS("cluster.voters", "--voters", "3", "how many members vote: 3, 5 or 7"),
    STANDBYS("cluster.standbys", "--standbys", "3", "how many wait to take a vote: 0 to 6"),
    FAILURE_DOMAIN("cluster.failureDomain", "--failure-domain", "", "what fails together with this node"),
    ELECTION_TIMEOUT("raft.electionTimeout", "--election-timeout", "500ms", "how long an election may take"),
    SNAPSHOT_ENTRIES("raft.snapshotEntries", "--snapshot-entries", "10000", "entries until the log is compacted"),
    LOG_TAIL_ENTRIES("raft.logTailEntries", "--log-tail-entries", "5000", "entries kept for members that lag a little"),
    WATCH_PROGRESS_INTERVAL(
            "watch.progressInterval",
            "--watch-progress-notify-interval",
            "1m",
            "how often silent watches are told of progress"),
    QUOTA("storage.quotaBytes", "--quota", "8GiB", "how large the data may grow"),
    SQL_QUOTA(
            "storage.sqlQuotaBytes",
            "--sql-quota",
            "0",
            "how large SQL databases may grow together; 0: as large as the disk has room"),
    MAX_REQUEST_BYTES("requests.maxBytes", "--max-request-bytes", "1.5MiB", "how large a write may be"),
    MAX_TXN_OPS("requests.maxTxnOps", "--max-txn-ops", "128", "how many operations a transaction may have"),
    COMPACTION_MODE(
            "compaction.mode",
            "--auto-compaction-mode",
            "periodic",
            "what retention counts: periodic for time, revision for revisions"),
    COMPACTION_RETENTION(
            "compaction.retention",
            "--auto-compaction-retention",
            "0",
            "how much history is kept where the leader compacts by itself; 0: it does not, as for Kubernetes"),
    BACKUP_SCHEDULE("backup.schedule", "", "on", "on: this node makes backups by itself, in turn with others; or off"),
    BACKUP_EVERY("backup.every", "", "12h", "how often the cluster makes one"),
    BACKUP_KEEP("backup.keep", "", "5", "how many of these are kept"),
    BACKUP_DIRECTORY("backup.directory", "", "", "where they go; by default 'backups' in the data directory"),
    BACKUP_PASSPHRASE_FILE(
            "backup.passphraseFile", "", "", "encrypts them with the passphrase in the first line of this file"),
    AUTH_TOKEN(
            "auth.token",
            "--auth-token",
            "simple",
            "how users who gave their password are known from then on: simple, or jwt with its options"),
    TLS_MODE("tls.mode", "", "none", "auto: mutual TLS on every TCP port; none: plain text on loopback addresses only"),
    CERTIFICATE_LIFETIME("tls.certificateLifetime", "", "365d", "how long a certificate is good for"),
    LOG_LEVEL("log.level", "--log-level", "info", "error, warn, info, debug or trace"),
    LOG_FORMAT("log.format", "--log-format", "text", "text, or json: an object on each line"),
    TRACING_ENDPOINT(
            "tracing.endpoint", "", "", "where OpenTelemetry's traces go, by OTLP over HTTP; none: nothing is traced"),
    TRACING_SAMPLES(
            "tracing.samplesPerMillion",
            "",
            "0",
            "how many calls of a million are traced that their client does not trace");

    private final String path;
    private final String option;
    private final String defaultValue;
    private final String description;

    Key(String path, String option, String defaultValue, String description) {
        this.path = path;
        this.option = option;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    /** Returns the dot-separated path in the configuration file. */
    public String path() {
        return path;
    }

    /** Returns the command-line option of {@code run}, or an empty string if there is none. */
    public String option() {
        return option;
    }

    /** Returns the environment variable's name, which is derived from the option or else from the path. */
    public String variable() {
        String words = option.isEmpty() ? path.replaceAll("([a-z])([A-Z])", "$1-$2") : option.substring(2);
        return "NODE_AGENT_" + words.replace('-', '_').replace('.', '_').toUpperCase(Locale.ROOT);
    }

    public String defaultValue() {
        return defaultValue;
    }

    public String description() {
        return description;
    }

    /** Finds a key by path, ignoring case, hyphens and underscores, so that {@code failure-domain} matches too. */
    static Optional<Key> ofPath(String path) {
        return Arrays.stream(values())
                .filter(key -> bare(key.path).equals(bare(path)))
                .findFirst();
    }

    static String bare(String path) {
        return path.replaceAll("[-_]", "").toLowerCase(Locale.ROOT);
    }
}
