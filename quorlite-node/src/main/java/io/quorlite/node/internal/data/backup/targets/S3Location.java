package io.quorlite.node.internal.data.backup.targets;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * A parsed {@code s3://BUCKET/KEY} URL. As in the AWS CLI, the key is not percent-encoded.
 *
 * @param key an object's key or a prefix, without a slash at either end; empty for the whole bucket
 */
public record S3Location(String bucket, String key) {
    private static final String SCHEME = "s3://";
    /**
     * The pattern for bucket names. It is more permissive than Amazon's rule for new buckets, because old buckets and
     * other S3 servers have names that break that rule.
     */
    private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,254}");
    /**
     * The maximum length of the key in a URL, in bytes. It leaves space to append an object's name within S3's key
     * limit of 1,024 bytes.
     */
    private static final int KEY_BYTES_MAX = 800;

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException if the URL is invalid; the message omits the URL, which may contain a secret
     */
    public static S3Location parse(String url) {
        String text = url.strip();
        if (!text.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            throw new IllegalArgumentException("an S3 URL must have the form s3://BUCKET/PREFIX, with two slashes");
        }
        String[] parts = text.substring(SCHEME.length()).split("/", 2);
        if (!BUCKET.matcher(parts[0]).matches()) {
            throw new IllegalArgumentException(
                    text.contains("@")
                            ? "an S3 URL cannot contain credentials; put them in an AWS credentials file"
                            : "an S3 URL must start with a bucket name, as in s3://BUCKET/PREFIX; the server's address"
                                    + " belongs in backup.s3.endpoint or --s3-endpoint");
        }
        String key = parts.length == 1 ? "" : parts[1].replaceAll("/+$", "");
        if (!key.isEmpty() && !ObjectNames.isValid(key)) {
            throw new IllegalArgumentException(
                    "the prefix in an S3 URL cannot contain '//', '.' or '..' as a folder, or control characters");
        }
        if (key.getBytes(StandardCharsets.UTF_8).length > KEY_BYTES_MAX) {
            throw new IllegalArgumentException("the prefix in an S3 URL is longer than " + KEY_BYTES_MAX + " bytes");
        }
        return new S3Location(parts[0], key);
    }

    /** Returns the prefix that contains this location. */
    public S3Location parent() {
        return new S3Location(bucket, key.substring(0, Math.max(0, key.lastIndexOf('/'))));
    }

    /** Returns the last part of the key. */
    public String name() {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    /** Returns the key of an object below this location. */
    String keyOf(String name) {
        return key.isEmpty() ? name : key + "/" + name;
    }

    @Override
    public String toString() {
        return SCHEME + bucket + (key.isEmpty() ? "" : "/" + key);
    }
}
