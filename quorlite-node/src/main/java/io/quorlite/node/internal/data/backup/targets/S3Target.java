package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A {@link BackupTarget} below a prefix in an S3 bucket. The first call creates the client. */
final class S3Target implements BackupTarget {
    /** S3's limit for the keys in one DeleteObjects request. */
    private static final int DELETE_KEYS_MAX = 1_000;

    private final S3Location root;
    private final String bucket;
    private final S3Settings settings;
    private final S3Limits limits;
    private final @Nullable S3Versions versions; // null to read the current objects

    private @Nullable S3Connection connection; // guarded by this
    private volatile boolean closed;

    private S3Target(S3Location root, S3Settings settings, S3Limits limits) {
        this.root = root;
        this.bucket = root.bucket();
        this.settings = settings;
        this.limits = limits;
        Instant time = settings.versionsAt();
        this.versions = time == null ? null : new S3Versions(bucket, time, limits);
    }

    /**
     * Creates a target. The return type is the interface, so that the JVM can verify a caller's bytecode without
     * loading this class and the SDK.
     */
    static BackupTarget open(S3Location root, S3Settings settings, S3Limits limits) {
        return new S3Target(root, settings, limits);
    }

    @Override
    public String location(String name) {
        return name.isEmpty() ? root.toString() : root + "/" + name;
    }

    @Override
    public List<StoredObject> list(String folder, String after, int max) throws IOException {
        int prefixChars = root.keyOf("").length();
        List<StoredObject> objects = new ArrayList<>();
        forEachPage(folder, after, page -> {
            for (S3Object object : page.contents()) {
                String name = object.key().substring(prefixChars);
                // skip the empty placeholder objects that S3 web consoles create for folders
                if (ObjectNames.isValid(name) && name.compareTo(after) > 0) {
                    objects.add(new StoredObject(name, object.size(), object.lastModified()));
                }
            }
            return objects.size() < max;
        });
        objects.sort(Comparator.comparing(StoredObject::name));
        return objects.subList(0, Math.min(max, objects.size()));
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        int prefixChars = root.keyOf("").length();
        List<String> folders = new ArrayList<>();
        forEachPage(folder, "", page -> {
            page.commonPrefixes().forEach(found -> folders.add(found.prefix().substring(prefixChars)));
            return folders.size() < LISTED_MAX;
        });
        return folders.stream().sorted().toList();
    }

    /** Passes the pages of a listing to {@code consumer}, for as long as it returns true. */
    private void forEachPage(String folder, String after, Predicate<ListObjectsV2Response> consumer)
            throws IOException {
        String prefix = root.keyOf(ObjectNames.checkedFolder(folder));
        String startAfter = after.isEmpty() ? "" : root.keyOf(after);
        run("list", folder, client -> {
            if (versions != null) {
                var unused = consumer.test(versions.list(client, prefix, startAfter));
                return;
            }
            Set<String> tokens = new HashSet<>();
            ListObjectsV2Request.Builder request = ListObjectsV2Request.builder()
                    .bucket(bucket)
                    .prefix(prefix)
                    .startAfter(startAfter.isEmpty() ? null : startAfter)
                    .delimiter("/")
                    .maxKeys(limits.pageKeys());
            while (true) {
                ListObjectsV2Response page = client.listObjectsV2(request.build());
                if (page.isTruncated() == null) {
                    throw new AgentException(ErrorKind.USAGE, "the response is not an S3 listing; check the endpoint");
                }
                if (!consumer.test(page) || !page.isTruncated()) {
                    return;
                }
                if (tokens.size() > LISTED_MAX) {
                    throw TargetException.tooManyObjects(location(folder));
                }
                if (page.nextContinuationToken() == null || !tokens.add(page.nextContinuationToken())) {
                    throw new AgentException(
                            ErrorKind.USAGE, "the server's listing has no next page; it must support ListObjectsV2");
                }
                // the token includes the position, and some servers reject a request that has both
                request.startAfter(null).continuationToken(page.nextContinuationToken());
            }
        });
    }

    @Override
    public InputStream open(String name) throws IOException {
        return call("read", name, client -> download(client, name, null));
    }

    @Override
    public Optional<StoredObject> find(String name) throws IOException {
        // use GET, because a HEAD error has no body and so cannot distinguish a missing bucket from a missing key
        try (S3Download download = call("read", name, client -> download(client, name, null))) {
            GetObjectResponse response = download.response();
            return Optional.of(stored(name, response.contentLength(), response.lastModified()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (ArchivedObjectException e) {
            return call("read", name, client -> findArchived(client, name));
        }
    }

    private Optional<StoredObject> findArchived(S3Client client, String name) throws IOException {
        String version = versions == null ? null : versions.versionOf(client, key(name));
        try {
            HeadObjectResponse response = client.headObject(
                    request -> request.bucket(bucket).key(key(name)).versionId(version));
            return Optional.of(stored(name, response.contentLength(), response.lastModified()));
        } catch (NoSuchKeyException e) {
            return Optional.empty();
        }
    }

    private static StoredObject stored(String name, @Nullable Long bytes, @Nullable Instant modified) {
        return new StoredObject(
                name, Objects.requireNonNullElse(bytes, 0L), Objects.requireNonNullElse(modified, Instant.EPOCH));
    }

    @Override
    public byte[] readStart(String name, int bytes) throws IOException {
        return call("read", name, client -> {
            try (InputStream in = download(client, name, "bytes=0-" + (bytes - 1))) {
                return in.readNBytes(bytes);
            } catch (S3Exception e) {
                if (e.statusCode() == 416) { // 416 (range not satisfiable) means that the object is empty
                    return new byte[0];
                }
                throw e;
            }
        });
    }

    private S3Download download(S3Client client, String name, @Nullable String range) throws IOException {
        String version = versions == null ? null : versions.versionOf(client, key(name));
        if (versions != null && version == null) {
            throw new NoSuchFileException(location(name));
        }
        GetObjectRequest request = GetObjectRequest.builder()
                .bucket(bucket)
                .key(key(name))
                .range(range)
                .versionId(version)
                .build();
        S3Download download;
        try {
            download = new S3Download(client, request, limits.attempts(), e -> failure("read", name, e));
        } catch (S3Exception e) {
            if (S3Errors.code(e).equals("InvalidObjectState")) {
                throw new ArchivedObjectException(
                        location(name) + (version == null ? "" : " (version " + version + ")"));
            }
            throw e;
        }
        if (version == null
                && Objects.equals(download.response().contentLength(), 0L)
                && !isListed(client, request.key())) {
            download.close(); // SeaweedFS returns a folder as if it were an empty object
            throw new NoSuchFileException(location(name));
        }
        return download;
    }

    private boolean isListed(S3Client client, String key) {
        ListObjectsV2Response page = client.listObjectsV2(
                request -> request.bucket(bucket).prefix(key).delimiter("/").maxKeys(1));
        return page.contents().stream().anyMatch(object -> object.key().equals(key));
    }

    @Override
    public void put(String name, Path file) throws IOException {
        put(name, file, bytes -> {});
    }

    @Override
    public void put(String name, Path file, LongConsumer progress) throws IOException {
        String key = key(name);
        try (FileChannel content = FileChannel.open(file)) {
            run("write", name, client -> new S3Upload(client, bucket, key).send(content, limits, progress));
        }
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        String key = key(name);
        return find(name).isEmpty()
                && call("write", name, client -> new S3Upload(client, bucket, key).sendIfAbsent(content));
    }

    @Override
    public void delete(List<String> names) throws IOException {
        for (int start = 0; start < names.size(); start += DELETE_KEYS_MAX) {
            List<String> batch = names.subList(start, Math.min(names.size(), start + DELETE_KEYS_MAX));
            for (String name : batch.size() == 1 ? batch : deleteBatch(batch)) {
                String key = key(name);
                run("delete", name, client -> deleteOne(client, key));
            }
        }
    }

    /**
     * Deletes objects with one DeleteObjects request. Returns an empty list on success. If any deletion fails or the
     * server rejects batch deletion, returns all names; the caller then deletes them one by one, which reveals each
     * object's error.
     */
    private List<String> deleteBatch(List<String> names) throws IOException {
        List<ObjectIdentifier> keys = names.stream()
                .map(name -> ObjectIdentifier.builder().key(key(name)).build())
                .toList();
        return call("delete from", "", client -> {
            try {
                DeleteObjectsResponse response = client.deleteObjects(request ->
                        request.bucket(bucket).delete(all -> all.objects(keys).quiet(true)));
                return response.errors().isEmpty() ? List.of() : names;
            } catch (S3Exception e) {
                // a server without DeleteObjects, or one that allows the request only with permissions on the whole
                // bucket
                if (Set.of(400, 403, 405, 501).contains(e.statusCode())) {
                    return names;
                }
                throw e;
            }
        });
    }

    private void deleteOne(S3Client client, String key) {
        try {
            client.deleteObject(request -> request.bucket(bucket).key(key));
        } catch (NoSuchKeyException e) {
            return; // already deleted; unlike S3, some servers report that as an error
        }
    }

    @Override
    public void discardUnfinished(String prefix, Instant before) throws IOException {
        run(
                "discard unfinished uploads in",
                "",
                client -> new UnfinishedUploads(client, bucket, limits).discard(root.keyOf(prefix), before));
    }

    private String key(String name) {
        return root.keyOf(ObjectNames.checked(name));
    }

    private interface Call<T> {
        T on(S3Client client) throws IOException;
    }

    private interface Action {
        void on(S3Client client) throws IOException;
    }

    private void run(String verb, String name, Action action) throws IOException {
        var unused = call(verb, name, client -> {
            action.on(client);
            return true;
        });
    }

    private <T> T call(String verb, String name, Call<T> call) throws IOException {
        try {
            return call.on(connection().client());
        } catch (RuntimeException e) {
            throw failure(verb, name, e);
        }
    }

    private synchronized S3Connection connection() throws IOException {
        if (closed) {
            throw new InterruptedIOException("the backup target " + root + " is closed");
        }
        if (connection == null) {
            connection = new S3Connection(settings, limits);
        }
        return connection;
    }

    private synchronized IOException failure(String verb, String name, Exception e) {
        String action = "cannot " + verb + " " + location(name);
        if (closed || Thread.currentThread().isInterrupted()) {
            return new InterruptedIOException(action + ": the call was cancelled");
        }
        if (verb.equals("read") && S3Errors.code(e).equals("NoSuchKey")) {
            return new NoSuchFileException(location(name));
        }
        if (connection == null) {
            return new TargetException(ErrorTranslator.kind(e), action + ": " + e.getMessage());
        }
        return connection.errors().translate(action, e);
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            if (connection != null) {
                connection.close();
            }
        }
    }
}
