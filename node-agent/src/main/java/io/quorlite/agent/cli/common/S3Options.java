package io.quorlite.agent.cli.common;

import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Location;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a command that accepts an {@code s3://} location. */
public final class S3Options {
    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "The URL of an S3-compatible server. Each --s3 option defaults to the local node's"
                    + " backup.s3 setting, and then to the AWS variables and files.")
    @Nullable String endpoint;

    @Option(names = "--s3-region", paramLabel = "REGION", description = "The bucket's region.")
    @Nullable String region;

    @Option(
            names = "--s3-path-style",
            description = "Put the bucket in the path instead of the host name. This is the default with a custom"
                    + " endpoint; --s3-path-style=false turns it off.")
    @Nullable Boolean pathStyle;

    @Option(names = "--s3-ca-file", paramLabel = "FILE", description = "The PEM file with the S3 server's CA.")
    @Nullable Path caFile;

    @Option(names = "--s3-proxy", paramLabel = "URL", description = "The URL of an HTTP proxy for S3.")
    @Nullable String proxy;

    @Option(names = "--s3-credentials-file", paramLabel = "FILE", description = "The AWS credentials file.")
    @Nullable Path credentialsFile;

    @Option(names = "--s3-profile", paramLabel = "NAME", description = "The profile in the AWS credentials file.")
    @Nullable String profile;

    /**
     * Returns the S3 settings. Values that these options do not set come from the local node's configuration, if it is
     * readable.
     *
     * @throws AgentException if an option or a setting is invalid
     */
    public S3Settings settings(AgentCommand command) {
        DataFolder folder = command.folder();
        Path file = folder.config();
        // ignore an unreadable configuration file, such as that of another user's node, so that this user can still
        // read a backup
        Path readable = Files.isReadable(file) || Files.notExists(file) ? file : Path.of("/dev/null");
        S3Settings node =
                S3Settings.of(known(folder, Configuration.load(Map.of(), System.getenv(), readable)), folder.root());
        return new S3Settings(
                endpoint == null ? node.endpoint() : parse("--s3-endpoint", endpoint, S3Settings::parseEndpoint),
                region == null ? node.region() : parse("--s3-region", region, S3Settings::parseRegion),
                pathStyle == null ? node.pathStyle() : pathStyle,
                caFile == null ? node.caFile() : caFile.toAbsolutePath(),
                proxy == null ? node.proxy() : parse("--s3-proxy", proxy, S3Settings::parseProxy),
                credentialsFile == null ? node.credentialsFile() : credentialsFile.toAbsolutePath(),
                profile == null ? node.profile() : profile,
                node.variables(),
                null);
    }

    /**
     * Applies the last known cluster-wide settings of the continuous backup to the node's configuration. Returns the
     * configuration unchanged if the node sets its own S3 endpoint but no continuous backup target, because the
     * endpoint may be for scheduled backups.
     */
    private static Configuration known(DataFolder folder, Configuration own) {
        return own.text(SettingKey.BACKUP_S3_ENDPOINT).isBlank()
                        || !own.text(SettingKey.BACKUP_CONTINUOUS_TARGET).isBlank()
                ? SharedSettings.lastKnown(folder).applyTo(own)
                : own;
    }

    /**
     * Parses an S3 URL from the command line.
     *
     * @throws AgentException if the URL is invalid
     */
    public static S3Location location(String url) {
        return parse("Invalid location", url, S3Location::parse);
    }

    /**
     * Validates a directory or an S3 URL from the command line, and returns an absolute path or the URL.
     *
     * @throws AgentException if the location is an invalid URL
     */
    public static String resolve(String location) {
        return parse("Invalid location", location, text -> BackupTargets.resolve(text, Path.of("")));
    }

    private static <T> T parse(String what, String text, Function<String, T> parser) {
        try {
            return parser.apply(text.strip());
        } catch (IllegalArgumentException e) {
            throw new AgentException(ErrorKind.USAGE, what + ": " + e.getMessage());
        }
    }
}
