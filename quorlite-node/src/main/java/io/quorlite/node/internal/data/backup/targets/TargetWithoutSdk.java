package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * An S3 target in an application that lacks the AWS SDK. Any node can set the cluster's target, so only the backups may
 * fail, and not the start of the application.
 */
record TargetWithoutSdk(String url) implements BackupTarget {
    private TargetException missing() {
        return new TargetException(
                ErrorKind.USAGE,
                "backups in " + url
                        + " need the AWS SDK; add software.amazon.awssdk:s3, sts and apache5-client to the application");
    }

    @Override
    public String location(String name) {
        return name.isEmpty() ? url : url + "/" + name;
    }

    @Override
    public List<StoredObject> list(String folder, String after, int max) throws IOException {
        throw missing();
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        throw missing();
    }

    @Override
    public InputStream open(String name) throws IOException {
        throw missing();
    }

    @Override
    public void put(String name, Path file) throws IOException {
        throw missing();
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        throw missing();
    }

    @Override
    public void delete(List<String> names) throws IOException {
        throw missing();
    }

    @Override
    public void discardUnfinished(String prefix, Instant before) throws IOException {
        throw missing();
    }

    @Override
    public void close() {}
}
