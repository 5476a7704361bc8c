package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A versioned bucket as it was at one time. An object lock protects only versions: S3 accepts a deletion or an
 * overwrite, and hides the locked version behind a newer one. A listing is cached, and keeps only the objects that
 * existed at that time, so the number of deleted versions is not limited. Thread-safe.
 */
final class S3Versions {
    /** @param id the version's ID; null for a delete marker */
    private record Version(@Nullable String id, S3Object object) {}

    /** @param after the key after which the listing began; empty for the whole folder */
    private record Folder(String after, Map<String, Version> objects, Set<CommonPrefix> folders) {}

    private final String bucket;
    private final Instant time;
    private final S3Limits limits;
    private final Map<String, Folder> listed = new HashMap<>(); // guarded by this

    S3Versions(String bucket, Instant time, S3Limits limits) {
        this.bucket = bucket;
        this.time = time;
        this.limits = limits;
    }

    /** Returns the listing that a folder had. The listing may omit the keys up to {@code after}. */
    ListObjectsV2Response list(S3Client client, String prefix, String after) throws IOException {
        Folder folder = folder(client, prefix, after);
        return ListObjectsV2Response.builder()
                .contents(folder.objects.values().stream().map(Version::object).toList())
                .commonPrefixes(folder.folders)
                .build();
    }

    /** Returns the ID of the version that a key had, or null if the key did not exist. */
    synchronized @Nullable String versionOf(S3Client client, String key) throws IOException {
        String prefix = key.substring(0, key.lastIndexOf('/') + 1);
        Folder known = listed.get(prefix);
        Folder folder = known != null && known.after.compareTo(key) < 0 ? known : folder(client, prefix, "");
        Version version = folder.objects.get(key);
        return version == null ? null : version.id;
    }

    private synchronized Folder folder(S3Client client, String prefix, String after) throws IOException {
        Folder known = listed.get(prefix);
        if (known != null && known.after.compareTo(after) <= 0) {
            return known;
        }
        Folder folder = new Folder(after, new HashMap<>(), new HashSet<>());
        Set<String> deleted = new HashSet<>(); // the keys with a delete marker whose versions may continue
        Set<String> markers = new HashSet<>();
        var request = ListObjectVersionsRequest.builder()
                .bucket(bucket)
                .prefix(prefix)
                .keyMarker(after.isEmpty() ? null : after)
                .delimiter("/")
                .maxKeys(limits.pageKeys());
        while (true) {
            ListObjectVersionsResponse page = client.listObjectVersions(request.build());
            page.versions()
                    .forEach(one -> add(
                            folder,
                            Objects.requireNonNullElse(one.versionId(), "null"),
                            one.key(),
                            one.size(),
                            one.lastModified()));
            page.deleteMarkers().forEach(one -> add(folder, null, one.key(), 0, one.lastModified()));
            folder.folders.addAll(page.commonPrefixes());
            page.deleteMarkers().forEach(one -> deleted.add(one.key()));
            forgetDeleted(folder, deleted, page);
            if (Boolean.FALSE.equals(page.isTruncated())) {
                listed.put(prefix, folder);
                return folder;
            }
            if (Math.max(folder.objects.size(), markers.size()) > BackupTarget.LISTED_MAX) {
                throw TargetException.tooManyObjects("s3://" + bucket + "/" + prefix);
            }
            if (page.nextKeyMarker() == null || !markers.add(page.nextKeyMarker() + " " + page.nextVersionIdMarker())) {
                throw new AgentException(
                        ErrorKind.USAGE, "the server's listing has no next page; it must support ListObjectVersions");
            }
            request.keyMarker(page.nextKeyMarker()).versionIdMarker(page.nextVersionIdMarker());
        }
    }

    /**
     * Removes the keys whose newest version is a delete marker, after all their versions have been listed. A key's
     * versions are consecutive, so they have ended if a page has only other keys.
     */
    private static void forgetDeleted(Folder folder, Set<String> deleted, ListObjectVersionsResponse page) {
        Set<String> open = new HashSet<>();
        if (!Boolean.FALSE.equals(page.isTruncated())) {
            page.versions().forEach(one -> open.add(one.key()));
            page.deleteMarkers().forEach(one -> open.add(one.key()));
            if (open.isEmpty()) {
                return;
            }
        }
        for (String key : deleted) {
            if (!open.contains(key)) {
                folder.objects.computeIfPresent(key, (same, version) -> version.id == null ? null : version);
            }
        }
        deleted.retainAll(open);
    }

    /** Keeps a key's newest version up to the time. Within one second, an object wins over its deletion. */
    private void add(Folder folder, @Nullable String id, String key, long bytes, Instant modified) {
        if (!modified.isAfter(time)) {
            folder.objects.merge(
                    key,
                    new Version(
                            id,
                            S3Object.builder()
                                    .key(key)
                                    .size(bytes)
                                    .lastModified(modified)
                                    .build()),
                    (known, added) -> {
                        int order = modified.compareTo(known.object.lastModified());
                        return order > 0 || (order == 0 && known.id == null) ? added : known;
                    });
        }
    }
}
