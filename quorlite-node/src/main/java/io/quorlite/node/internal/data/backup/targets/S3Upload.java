package io.quorlite.node.internal.data.backup.targets;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongConsumer;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * One upload of an object. Every request has a Content-MD5, so the server rejects bytes that changed in transit. The
 * object's metadata has a random ID, by which a retry recognizes that an attempt with a lost response succeeded.
 */
final class S3Upload {
    private static final String ID = "quorlite-upload";
    private static final String CONTENT_TYPE = "application/octet-stream";
    private static final int BUFFER_BYTES = 1 << 16;
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(3);

    private final S3Client client;
    private final String bucket;
    private final String key;
    private final Map<String, String> metadata = Map.of(ID, UUID.randomUUID().toString());

    S3Upload(S3Client client, String bucket, String key) {
        this.client = client;
        this.bucket = bucket;
        this.key = key;
    }

    /** Uploads a file, in parts if it is large. Holds no more than a buffer of the file in memory. */
    void send(FileChannel file, S3Limits limits, LongConsumer progress) throws IOException {
        long bytes = file.size();
        if (bytes <= limits.partBytes()) {
            client.putObject(request(md5(new Slice(file, 0, bytes), bytes)).build(), body(file, 0, bytes));
            progress.accept(bytes);
            return;
        }
        String uploadId = client.createMultipartUpload(request ->
                        request.bucket(bucket).key(key).metadata(metadata).contentType(CONTENT_TYPE))
                .uploadId();
        boolean completed = false;
        try {
            List<CompletedPart> parts = new ArrayList<>();
            long partBytes = limits.partBytesFor(bytes);
            for (long start = 0; start < bytes; start += partBytes) {
                long length = Math.min(partBytes, bytes - start);
                parts.add(sendPart(uploadId, parts.size() + 1, file, start, length));
                progress.accept(start + length);
            }
            complete(uploadId, parts);
            completed = true;
        } finally {
            if (!completed) {
                abort(uploadId);
            }
        }
    }

    private CompletedPart sendPart(String uploadId, int number, FileChannel file, long start, long length)
            throws IOException {
        String md5 = md5(new Slice(file, start, length), length);
        String eTag = client.uploadPart(
                        request -> request.bucket(bucket)
                                .key(key)
                                .uploadId(uploadId)
                                .partNumber(number)
                                .contentMD5(md5),
                        body(file, start, length))
                .eTag();
        return CompletedPart.builder().partNumber(number).eTag(eTag).build();
    }

    private void complete(String uploadId, List<CompletedPart> parts) {
        try {
            client.completeMultipartUpload(request ->
                    request.bucket(bucket).key(key).uploadId(uploadId).multipartUpload(upload -> upload.parts(parts)));
        } catch (S3Exception e) {
            if (!S3Errors.code(e).equals("NoSuchUpload") || !isStored()) {
                throw e;
            }
        }
    }

    /** Deletes the parts of a failed upload, also after an interrupt. */
    private void abort(String uploadId) {
        boolean interrupted = Thread.interrupted();
        try {
            client.abortMultipartUpload(request -> request.bucket(bucket)
                    .key(key)
                    .uploadId(uploadId)
                    .overrideConfiguration(call -> call.apiCallTimeout(ABORT_TIMEOUT)));
        } catch (RuntimeException e) {
            return; // report only the upload's error; discardUnfinished cleans up later
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Uploads an object unless its key is taken. The caller has checked that the key was free, because some servers
     * ignore the condition of a conditional PUT. On a server that rejects conditional PUTs, two simultaneous calls can
     * both succeed.
     */
    boolean sendIfAbsent(byte[] content) throws IOException {
        String md5 = md5(new ByteArrayInputStream(content), content.length);
        try {
            client.putObject(request(md5).ifNoneMatch("*").build(), RequestBody.fromBytes(content));
            return true;
        } catch (S3Exception e) {
            if (e.statusCode() == 501 || S3Errors.code(e).equals("NotImplemented")) {
                client.putObject(request(md5).build(), RequestBody.fromBytes(content));
            } else if (e.statusCode() != 412) {
                throw e;
            }
            return isStored();
        }
    }

    /** Returns whether the key holds the object of this upload. */
    private boolean isStored() {
        try {
            return client.headObject(request -> request.bucket(bucket).key(key)).metadata().entrySet().stream()
                    .anyMatch(entry -> entry.getKey().equalsIgnoreCase(ID) && metadata.containsValue(entry.getValue()));
        } catch (NoSuchKeyException e) {
            return false;
        }
    }

    private PutObjectRequest.Builder request(String md5) {
        return PutObjectRequest.builder()
                .bucket(bucket)
                .key(key)
                .metadata(metadata)
                .contentMD5(md5);
    }

    private static RequestBody body(FileChannel file, long start, long length) {
        return RequestBody.fromContentProvider(() -> new Slice(file, start, length), length, CONTENT_TYPE);
    }

    private static String md5(InputStream in, long length) throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, length + 1)];
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                digest.update(buffer, 0, read);
            }
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A range of a file. Closing the range leaves the file open for the next attempt. */
    private static final class Slice extends InputStream {
        private final FileChannel file;
        private final long end;
        private long position;

        Slice(FileChannel file, long start, long length) {
            this.file = file;
            this.position = start;
            this.end = start + length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (position == end) {
                return -1;
            }
            int read = file.read(ByteBuffer.wrap(buffer, offset, (int) Math.min(length, end - position)), position);
            if (read < 0) {
                throw new EOFException("the file was truncated during its upload");
            }
            position += read;
            return read;
        }
    }
}
