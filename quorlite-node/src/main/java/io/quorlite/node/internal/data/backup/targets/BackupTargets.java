package io.quorlite.node.internal.data.backup.targets;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates and opens the location of a {@link BackupTarget}: a directory, or {@code s3://BUCKET/PREFIX}. */
public final class BackupTargets {
    private static final Pattern URL = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://");

    private BackupTargets() {}

    /** Returns whether a location is meant as an S3 URL. The URL may still be invalid. */
    public static boolean isS3(String location) {
        return location.strip().regionMatches(true, 0, "s3:/", 0, "s3:/".length());
    }

    /**
     * Validates a location, and returns it as an S3 URL without a final slash or as an absolute path.
     *
     * @param dataDirectory the base of a relative path
     * @throws IllegalArgumentException if the location is invalid; the message contains no secret
     */
    public static String resolve(String setting, Path dataDirectory) {
        if (isS3(setting)) {
            return S3Location.parse(setting).toString();
        }
        Matcher url = URL.matcher(setting.strip());
        if (url.lookingAt()) {
            throw new IllegalArgumentException(
                    url.group(1) + ":// is not supported; use a directory or s3://BUCKET/PREFIX");
        }
        return dataDirectory.toAbsolutePath().normalize().resolve(setting).toString();
    }

    /**
     * Opens a target, without any I/O. The first call to the target reports a missing directory or bad credentials.
     *
     * @param location an absolute path or an S3 URL
     * @throws IllegalArgumentException if the location is invalid
     */
    public static BackupTarget open(String location, S3Settings s3) {
        if (isS3(location)) {
            try {
                return S3Target.open(S3Location.parse(location), s3, S3Limits.DEFAULT);
            } catch (NoClassDefFoundError e) {
                return new TargetWithoutSdk(location);
            }
        }
        return open(Path.of(location));
    }

    /** Opens the target in a directory, which must be an absolute path. */
    public static BackupTarget open(Path directory) {
        if (!directory.isAbsolute()) {
            throw new IllegalArgumentException("the backup directory " + directory + " is not an absolute path");
        }
        return new DirectoryTarget(directory);
    }
}
