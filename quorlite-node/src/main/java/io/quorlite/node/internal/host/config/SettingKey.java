package io.quorlite.node.internal.host.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A configuration setting, with its path in the file, command-line option, environment variable and default. */
public enum SettingKey {
    API_VERSION("apiVersion", "", Configuration.API_VERSION, "the version of this file's format"),
    NAME("name", "--name NAME", "", "this node's name, fixed by init or join"),
    DATA_DIR("dataDir", "--data-dir DIR", "", "the node's data directory; valid only in a file given with --config"),
    LISTEN_CLIENT(
            "listen.client",
            "--listen-client HOST:PORT",
            "",
            "the listen addresses of the etcd v3 API, separated by commas"),
    LISTEN_PEER("listen.peer", "--listen-peer HOST:PORT", "", "the listen address for Raft traffic"),
    LISTEN_ADMIN("listen.admin", "--listen-admin HOST:PORT", "", "the listen address of the admin API, which uses TLS"),
    LISTEN_METRICS(
            "listen.metrics",
            "--listen-metrics HOST:PORT",
            "",
            "the listen address of a plain HTTP port that serves only health checks and metrics, to anyone"),
    LISTEN_SQL(
            "listen.sql",
            "--listen-sql HOST:PORT",
            "",
            "the listen address of a TLS port that serves only SQL over HTTP, to clients with a token"),
    CORS(
            "listen.cors",
            "--cors ORIGIN",
            "",
            "the CORS origins that may use the etcd API, such as https://ui.example.org, or * for all"),
    ADVERTISE_HOST(
            "advertise.host",
            "--advertise HOST",
            "",
            "the address or host name at which other nodes and clients reach this node"),
    VOTERS("cluster.voters", "--voters N", "3", "the target number of voters: 3, 5 or 7"),
    STANDBYS(
            "cluster.standbys",
            "--standbys N",
            "3",
            "the target number of standbys, which can be promoted to replace a voter: 0 to 6"),
    FAILURE_DOMAIN(
            "cluster.failureDomain", "--failure-domain NAME", "", "this node's failure domain, such as a rack or site"),
    ROLE(
            "cluster.role",
            "--role ROLE",
            "auto",
            "this node's role: auto, or arbiter for a voter that leads only until another voter can, and makes no automatic backups"),
    ELECTION_TIMEOUT(
            "raft.electionTimeout",
            "--election-timeout TIME",
            "500ms",
            "the Raft election timeout; an unresponsive leader is replaced after four to eight times this value"),
    SNAPSHOT_ENTRIES(
            "raft.snapshotEntries",
            "--snapshot-entries N",
            "10000",
            "the number of entries between compactions of the Raft log"),
    LOG_TAIL_ENTRIES(
            "raft.logTailEntries",
            "--log-tail-entries N",
            "5000",
            "the number of entries that a Raft log compaction keeps for lagging nodes"),
    WATCH_PROGRESS_INTERVAL(
            "watch.progressInterval",
            "--watch-progress-notify-interval DURATION",
            "1m",
            "the interval of progress notifications on idle watches that request them"),
    QUOTA(
            "storage.quotaBytes",
            "--quota SIZE",
            "8GiB",
            "the storage quota for keys and their history, above which writes are rejected"),
    SQL_QUOTA(
            "storage.sqlQuotaBytes",
            "--sql-quota SIZE",
            "0",
            "the storage quota for all SQL databases together; 0 means no quota"),
    SQL_STATEMENT_TIMEOUT(
            "storage.sqlStatementTimeout",
            "--sql-statement-timeout DURATION",
            "10m",
            "the time after which a statement of an SQL write transaction is cancelled"),
    SQL_EXTENSIONS(
            "storage.sqlExtensions", "", "", "the absolute paths of native SQLite extensions, separated by commas"),
    MAX_REQUEST_BYTES(
            "requests.maxBytes",
            "--max-request-bytes SIZE",
            "1.5MiB",
            "the maximum size of a write request; use the same value on all nodes"),
    MAX_TXN_OPS(
            "requests.maxTxnOps", "--max-txn-ops N", "128", "the maximum number of operations in an etcd transaction"),
    USAGE_COUNTERS(
            "requests.usageCounters", "", "on", "whether this node counts its clients' traffic for 'top': on or off"),
    SLOW_REQUEST_THRESHOLD(
            "requests.slowThreshold",
            "",
            "500ms",
            "the duration from which a request is logged as slow; 0 turns that log off"),
    COMPACTION_MODE(
            "compaction.mode",
            "--auto-compaction-mode MODE",
            "periodic",
            "the unit of the compaction retention: periodic for time, revision for revisions"),
    COMPACTION_RETENTION(
            "compaction.retention",
            "--auto-compaction-retention TIME|N",
            "0",
            "the history that automatic compaction keeps, such as 8h or 10000 revisions; 0 disables"
                    + " it, which suits Kubernetes because its API server compacts"),
    BACKUP_SCHEDULE(
            "backup.schedule",
            "",
            "on",
            "whether this node may create scheduled backups: on, off, or cluster for only those that 'backup schedule' enables"),
    BACKUP_EVERY("backup.every", "", "12h", "the interval between scheduled backups"),
    BACKUP_KEEP("backup.keep", "", "5", "the number of scheduled backups to keep"),
    BACKUP_DIRECTORY(
            "backup.directory",
            "",
            "",
            "the existing directory, or s3://BUCKET/PREFIX, for scheduled backups; by default 'backups' in the data directory"),
    BACKUP_COMPRESS(
            "backup.compress",
            "",
            "false",
            "whether scheduled backups in a directory are compressed; uploaded and encrypted backups always are"),
    BACKUP_INCLUDE_CA(
            "backup.includeCa",
            "",
            "false",
            "whether the backups that backup.passphraseFile encrypts carry the cluster's CA; needs that setting"),
    BACKUP_CONTINUOUS_TARGET(
            "backup.continuous.target",
            "",
            "",
            "the existing directory, or s3://BUCKET/PREFIX, that receives every change; off by default"),
    BACKUP_CONTINUOUS_INTERVAL("backup.continuous.interval", "", "5s", "how often changes are uploaded, 1s to 10s"),
    BACKUP_CONTINUOUS_RETENTION(
            "backup.continuous.retention", "", "7d", "how far back the continuous backup can restore"),
    BACKUP_CONTINUOUS_DRILL(
            "backup.continuous.drill",
            "",
            "off",
            "how often a follower restores the continuous backup to prove it, such as 1d"),
    BACKUP_CONTINUOUS_CONTINUES(
            "backup.continuous.continues",
            "",
            "",
            "the timelines in the target that this cluster replaces; restore sets it, or status gives the value"),
    BACKUP_CONTINUOUS_BOOTSTRAP(
            "backup.continuous.bootstrap",
            "",
            "restore",
            "the data with which this node founds a cluster if the target has a backup: restore, empty, a timeline's number, or a value from the log; applies once"),
    BACKUP_S3_ENDPOINT(
            "backup.s3.endpoint",
            "",
            "",
            "the URL of an S3-compatible server; by default AWS_ENDPOINT_URL, or else Amazon S3"),
    BACKUP_S3_REGION(
            "backup.s3.region",
            "",
            "",
            "the bucket's region; by default AWS_REGION or the profile's region, or else us-east-1"),
    BACKUP_S3_PATH_STYLE(
            "backup.s3.pathStyle",
            "",
            "auto",
            "whether the bucket is part of the path instead of the host name: true, false, or auto, which is true with a custom endpoint"),
    BACKUP_S3_CA_FILE(
            "backup.s3.caFile",
            "",
            "",
            "the PEM file with the CA of the S3 server; by default AWS_CA_BUNDLE, or else the system's CAs"),
    BACKUP_S3_PROXY(
            "backup.s3.proxy", "", "", "the URL of an HTTP proxy for S3; by default HTTPS_PROXY and NO_PROXY apply"),
    BACKUP_S3_CREDENTIALS_FILE(
            "backup.s3.credentialsFile",
            "",
            "",
            "the AWS credentials file; by default the AWS_* variables and ~/.aws/credentials apply"),
    BACKUP_S3_PROFILE(
            "backup.s3.profile",
            "",
            "",
            "the profile in the AWS credentials file; by default AWS_PROFILE, or else 'default'"),
    BACKUP_PASSPHRASE_FILE(
            "backup.passphraseFile",
            "",
            "",
            "the file whose first line is the passphrase that encrypts manual, scheduled and continuous backups"),
    AUTH_TOKEN(
            "auth.token",
            "--auth-token KIND",
            "simple",
            "the type of authentication token: simple, or jwt,sign-method=RS256,priv-key=FILE; use"
                    + " the same value on all nodes"),
    TLS_MODE("tls.mode", "", "none", "auto: mutual TLS on every TCP port; none: plaintext, on loopback addresses only"),
    TLS_SAN(
            "tls.san",
            "--tls-san NAME",
            "",
            "further DNS names and IP addresses for this node's certificate, separated by commas"),
    CERTIFICATE_LIFETIME("tls.certificateLifetime", "", "365d", "the validity period of certificates"),
    LOG_LEVEL("log.level", "--log-level LEVEL", "info", "the log level: error, warn, info, debug or trace"),
    LOG_FORMAT("log.format", "--log-format FORMAT", "text", "the log format: text, or json for one object per line"),
    TRACING_ENDPOINT(
            "tracing.endpoint",
            "",
            "",
            "the OTLP/HTTP endpoint for OpenTelemetry traces; tracing is off if it is empty"),
    TRACING_SAMPLES(
            "tracing.samplesPerMillion",
            "",
            "0",
            "the sampling rate, per million, for requests that the client does not trace");

    /** When a new value of a setting takes effect. */
    public enum Change {
        /** A running node applies the value when it reloads its configuration. */
        LIVE,
        /** The node applies the value when it next starts. */
        RESTART,
        /** {@code init} or {@code join} determines the value, and {@code config set} rejects a new one. */
        FIXED
    }

    /** The nodes to which a value applies. */
    public enum Scope {
        /** The value applies only to the node that has it. */
        NODE,
        /** The value applies to the node that has it, and is the default of the nodes that have none. */
        SHARED,
        /** A change on any node applies to all nodes. */
        CLUSTER
    }

    /** The treatment of a setting by a recovery. */
    public enum Carry {
        /** The new cluster gets the value. */
        CARRIED,
        /** The value describes an old host, so the recovery only lists it. */
        LISTED,
        /** The recovery determines a new value. */
        REPLACED
    }

    private final String path;
    private final String option;
    private final String valueLabel;
    private final String defaultValue;
    private final String description;

    /**
     * @param usage the command-line option and the label of its value, such as {@code --quota SIZE}; empty if there is
     *     no option
     */
    SettingKey(String path, String usage, String defaultValue, String description) {
        this.path = path;
        int space = usage.indexOf(' ');
        this.option = usage.substring(0, Math.max(0, space));
        this.valueLabel = usage.substring(space + 1);
        this.defaultValue = defaultValue;
        this.description = description;
    }

    /** Returns the dot-separated path in the configuration file. */
    public String path() {
        return path;
    }

    /** Returns the option of {@code node-agent run} that sets this key, or an empty string if there is none. */
    public String option() {
        return option;
    }

    /**
     * Returns the name of the environment variable that sets this key. The name is derived from the command-line option
     * or, if there is none, from the path in the configuration file.
     */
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

    /** Returns the description with a capital letter, unless it starts with a value, as in "auto: mutual TLS". */
    public String sentence() {
        return this == TLS_MODE ? description : Character.toUpperCase(description.charAt(0)) + description.substring(1);
    }

    /**
     * Returns when a new value takes effect. The running node, {@code config set}, the help and the manual all use this
     * result.
     */
    public Change change() {
        return switch (this) {
            case API_VERSION, NAME, DATA_DIR, TLS_MODE, VOTERS, STANDBYS -> Change.FIXED;
            case FAILURE_DOMAIN, ROLE, QUOTA, SQL_QUOTA, USAGE_COUNTERS, SLOW_REQUEST_THRESHOLD -> Change.LIVE;
            case COMPACTION_MODE, COMPACTION_RETENTION, TLS_SAN, LOG_LEVEL, LOG_FORMAT -> Change.LIVE;
            default -> path.startsWith("backup.") ? Change.LIVE : Change.RESTART;
        };
    }

    public Scope scope() {
        return declaration().scope;
    }

    public Carry carry() {
        return declaration().carry;
    }

    private record Declaration(Scope scope, Carry carry) {}

    /** The switch has no default, so a setting without a declaration does not compile. */
    private Declaration declaration() {
        return switch (this) {
            case API_VERSION, NAME, DATA_DIR, TLS_MODE, BACKUP_CONTINUOUS_BOOTSTRAP ->
                new Declaration(Scope.NODE, Carry.REPLACED);
            case LISTEN_CLIENT,
                    LISTEN_PEER,
                    LISTEN_ADMIN,
                    LISTEN_METRICS,
                    LISTEN_SQL,
                    ADVERTISE_HOST,
                    TLS_SAN,
                    FAILURE_DOMAIN,
                    ROLE,
                    BACKUP_SCHEDULE,
                    AUTH_TOKEN,
                    SQL_EXTENSIONS,
                    LOG_LEVEL,
                    LOG_FORMAT,
                    TRACING_ENDPOINT,
                    TRACING_SAMPLES -> new Declaration(Scope.NODE, Carry.LISTED);
            case CORS,
                    ELECTION_TIMEOUT,
                    SNAPSHOT_ENTRIES,
                    LOG_TAIL_ENTRIES,
                    WATCH_PROGRESS_INTERVAL,
                    QUOTA,
                    SQL_QUOTA,
                    SQL_STATEMENT_TIMEOUT,
                    MAX_REQUEST_BYTES,
                    MAX_TXN_OPS,
                    USAGE_COUNTERS,
                    SLOW_REQUEST_THRESHOLD,
                    CERTIFICATE_LIFETIME -> new Declaration(Scope.NODE, Carry.CARRIED);
            case BACKUP_EVERY,
                    BACKUP_KEEP,
                    BACKUP_DIRECTORY,
                    BACKUP_COMPRESS,
                    BACKUP_PASSPHRASE_FILE,
                    BACKUP_S3_CA_FILE,
                    BACKUP_S3_PROXY,
                    BACKUP_S3_CREDENTIALS_FILE,
                    BACKUP_S3_PROFILE -> new Declaration(Scope.SHARED, Carry.CARRIED);
            case VOTERS,
                    STANDBYS,
                    COMPACTION_MODE,
                    COMPACTION_RETENTION,
                    BACKUP_INCLUDE_CA,
                    BACKUP_CONTINUOUS_TARGET,
                    BACKUP_CONTINUOUS_INTERVAL,
                    BACKUP_CONTINUOUS_RETENTION,
                    BACKUP_CONTINUOUS_DRILL,
                    BACKUP_S3_ENDPOINT,
                    BACKUP_S3_REGION,
                    BACKUP_S3_PATH_STYLE -> new Declaration(Scope.CLUSTER, Carry.CARRIED);
            case BACKUP_CONTINUOUS_CONTINUES -> new Declaration(Scope.CLUSTER, Carry.REPLACED);
        };
    }

    /**
     * Returns the settings, including this one, that must come from one source. One node's retention of 8 hours would
     * mean 8 revisions in another node's compaction mode.
     */
    public List<SettingKey> group() {
        return this == COMPACTION_MODE || this == COMPACTION_RETENTION
                ? List.of(COMPACTION_MODE, COMPACTION_RETENTION)
                : List.of(this);
    }

    /** Returns the label of the option's value in the help, such as {@code SIZE}. */
    public String valueLabel() {
        return valueLabel;
    }

    /**
     * Returns the default for the help, or an empty string if there is none. Some defaults depend on the host or the
     * command.
     */
    public String defaultText() {
        return switch (this) {
            case NAME -> "the host name; 'default' for run";
            case LISTEN_CLIENT -> "port 2379; 127.0.0.1:2379 for run";
            case LISTEN_PEER -> "port 2380, or this node's address in --initial-cluster";
            case LISTEN_ADMIN -> "port 2382 of this node's address";
            case CORS, LISTEN_METRICS, LISTEN_SQL, TLS_SAN -> "none";
            default -> defaultValue;
        };
    }

    /** Finds a key by path, ignoring case, hyphens and underscores, so that {@code failure-domain} matches too. */
    public static Optional<SettingKey> ofPath(String path) {
        return Arrays.stream(values())
                .filter(key -> bare(key.path).equals(bare(path)))
                .findFirst();
    }

    static String bare(String path) {
        return path.replaceAll("[-_]", "").toLowerCase(Locale.ROOT);
    }
}
