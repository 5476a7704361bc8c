package io.quorlite.node.internal.data.backup.targets;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.Part;

/** Aborts the multipart uploads that killed uploaders left. S3 stores and bills their parts, but lists no object. */
final class UnfinishedUploads {
    /** The most pages that one call reads. The next call continues with the uploads that remain. */
    private static final int PAGES_MAX = 100;

    private final S3Client client;
    private final String bucket;
    private final S3Limits limits;

    UnfinishedUploads(S3Client client, String bucket, S3Limits limits) {
        this.client = client;
        this.bucket = bucket;
        this.limits = limits;
    }

    void discard(String keyPrefix, Instant before) {
        ListMultipartUploadsRequest.Builder request = ListMultipartUploadsRequest.builder()
                .bucket(bucket)
                .prefix(keyPrefix)
                .maxUploads(limits.pageKeys());
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            ListMultipartUploadsResponse page = client.listMultipartUploads(request.build());
            for (MultipartUpload upload : page.uploads()) {
                if (upload.key().startsWith(keyPrefix)) {
                    abortIfOlder(upload, before);
                }
            }
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                return;
            }
            request.keyMarker(page.nextKeyMarker()).uploadIdMarker(page.nextUploadIdMarker());
        }
    }

    private void abortIfOlder(MultipartUpload upload, Instant before) {
        try {
            if (began(upload).filter(time -> time.isBefore(before)).isPresent()) {
                client.abortMultipartUpload(
                        request -> request.bucket(bucket).key(upload.key()).uploadId(upload.uploadId()));
            }
        } catch (NoSuchUploadException e) {
            return; // the upload was completed or aborted after it was listed
        }
    }

    /**
     * Returns the start time of an upload. If the server omits it, as SeaweedFS does, returns the time of the upload's
     * first part.
     */
    private Optional<Instant> began(MultipartUpload upload) {
        if (upload.initiated() != null) {
            return Optional.of(upload.initiated());
        }
        return client
                .listParts(request -> request.bucket(bucket).key(upload.key()).uploadId(upload.uploadId()))
                .parts()
                .stream()
                .map(Part::lastModified)
                .filter(Objects::nonNull)
                .findFirst();
    }
}
