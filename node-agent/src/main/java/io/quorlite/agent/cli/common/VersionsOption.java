package io.quorlite.agent.cli.common;

import io.quorlite.agent.data.restore.RecoveryTimeParser;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option of a command that can read a versioned bucket as it was at an earlier time. */
public final class VersionsOption {
    @Option(
            names = "--s3-versions-at",
            paramLabel = "TIME",
            description =
                    "Read a versioned or locked bucket as it was at this time, by the server's clock, before objects were deleted or overwritten.")
    @Nullable String time;

    /** Returns the settings with which to read {@code location}. */
    public Supplier<S3Settings> of(String location, Supplier<S3Settings> current) {
        if (time == null) {
            return current;
        }
        if (!BackupTargets.isS3(location)) {
            throw new AgentException(
                    ErrorKind.USAGE, "--s3-versions-at needs an s3:// location, because a directory keeps no versions");
        }
        try {
            Instant parsed = RecoveryTimeParser.parse(time, Instant.now(), ZoneId.systemDefault());
            return () -> current.get().withVersionsAt(parsed);
        } catch (AgentException e) {
            throw new AgentException(
                    e.kind(), e.code(), e.text().map(text -> text.replace("--to-time", "--s3-versions-at")), "");
        }
    }
}
