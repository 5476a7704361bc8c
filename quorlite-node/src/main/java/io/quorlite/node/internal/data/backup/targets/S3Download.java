package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.function.Function;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The content of an object. If the connection breaks, the download resumes at the same byte of the same version of the
 * object. It never ends early without an exception. Not thread-safe.
 */
final class S3Download extends InputStream {
    /** The most bytes that {@link #close} reads and discards to keep the connection. */
    private static final int DRAIN_BYTES_MAX = 16 << 10;

    private final S3Client client;
    private final GetObjectRequest request;
    private final GetObjectResponse first;
    private final int attempts;
    private final Function<Exception, IOException> errors;
    private ResponseInputStream<GetObjectResponse> body;
    private long position;
    private boolean broken;

    /** Sends the request, and throws the SDK's exception if the request fails. */
    S3Download(S3Client client, GetObjectRequest request, int attempts, Function<Exception, IOException> errors) {
        this.client = client;
        this.request = request;
        this.attempts = attempts;
        this.errors = errors;
        this.body = get(request);
        this.first = body.response();
    }

    private ResponseInputStream<GetObjectResponse> get(GetObjectRequest range) {
        // Duration.ZERO disables the SDK's timeout for unread streams, which would need an extra thread
        return client.getObject(range, ResponseTransformer.toInputStream(Duration.ZERO));
    }

    GetObjectResponse response() {
        return first;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                int read = body.read(buffer, offset, length);
                if (read < 0 && first.contentLength() != null && position < first.contentLength()) {
                    throw new EOFException("the response ended after " + position + " bytes");
                }
                position += Math.max(0, read);
                return read;
            } catch (IOException | RuntimeException e) {
                broken = true;
                body.abort();
                if (attempt == attempts
                        || first.eTag() == null
                        || Thread.currentThread().isInterrupted()) {
                    throw errors.apply(e);
                }
                resume();
            }
        }
    }

    private void resume() throws IOException {
        String end = request.range() == null
                ? ""
                : request.range().substring(request.range().indexOf('-') + 1);
        try {
            body = get(
                    request.toBuilder().range("bytes=" + position + "-" + end).build());
        } catch (RuntimeException e) {
            throw errors.apply(e);
        }
        GetObjectResponse next = body.response();
        boolean continues = position == 0 || String.valueOf(next.contentRange()).startsWith("bytes " + position + "-");
        if (!first.eTag().equals(next.eTag()) || !continues) {
            body.abort();
            throw errors.apply(new AgentException(
                    ErrorKind.OVERTAKEN,
                    continues
                            ? "the object was replaced during the download; retry"
                            : "the connection broke, and the server cannot resume a download; retry"));
        }
        broken = false;
    }

    @Override
    public void close() {
        if (broken || first.contentLength() == null || first.contentLength() - position > DRAIN_BYTES_MAX) {
            body.abort();
        }
        try {
            body.close();
        } catch (IOException | RuntimeException e) {
            body.abort(); // ignore the error: the caller has already read what it needs
        }
    }
}
