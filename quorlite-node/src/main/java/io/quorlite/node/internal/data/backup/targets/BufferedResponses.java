package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/**
 * An interceptor that reads each response to its end before the SDK parses it, except for an object's content. The SDK
 * then retries a broken connection. Otherwise its parser would fail the call, or lose the code of an error.
 */
final class BufferedResponses implements ExecutionInterceptor {
    /** Several times the size of a listing's page with the longest possible keys. */
    private static final int BODY_BYTES_MAX = 16 << 20;

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        if (context.responseBody().isEmpty()
                || (context.request() instanceof GetObjectRequest
                        && context.httpResponse().isSuccessful())) {
            return context.responseBody();
        }
        try (InputStream body = context.responseBody().get()) {
            byte[] bytes = body.readNBytes(BODY_BYTES_MAX + 1);
            if (bytes.length > BODY_BYTES_MAX) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "the response has more than " + (BODY_BYTES_MAX >> 20) + " MiB; check the endpoint");
            }
            return Optional.of(new ByteArrayInputStream(bytes));
        } catch (IOException e) {
            throw RetryableException.create("cannot read the response", e);
        }
    }
}
