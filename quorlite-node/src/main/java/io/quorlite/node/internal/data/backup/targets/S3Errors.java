package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.internal.support.CertificateDates;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.xml.stream.XMLStreamException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Turns the SDK's exceptions into messages for an operator, without secrets. */
final class S3Errors {
    private static final int DETAIL_CHARS_MAX = 200;
    private static final Set<String> CREDENTIALS =
            Set.of("InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken");
    private static final Set<String> REGION = Set.of(
            "AuthorizationHeaderMalformed", "IllegalLocationConstraintException", "InvalidRegion", "PermanentRedirect");
    private static final Set<String> SERVER = Set.of("InternalError", "ServiceUnavailable", "SlowDown");
    private static final Pattern FULL = Pattern.compile("(?i).*(quota|StorageFull|InsufficientCapacity).*");

    private final String server;
    private final S3Limits limits;
    private final Supplier<List<String>> secrets;

    S3Errors(URI endpoint, @Nullable URI proxy, S3Limits limits, Supplier<List<String>> credentials) {
        this.server = address(endpoint) + (proxy == null ? "" : " through the proxy " + address(proxy));
        this.limits = limits;
        String user = proxy == null || proxy.getUserInfo() == null ? "" : proxy.getUserInfo();
        String password = user.substring(user.indexOf(':') + 1);
        this.secrets = () -> Stream.concat(credentials.get().stream(), Stream.of(password))
                .filter(secret -> !secret.isEmpty())
                .toList();
    }

    /** Returns a URL's scheme, host and port, without any user name and password. */
    static String address(URI url) {
        int port = url.getPort() >= 0 ? url.getPort() : url.getScheme().equals("https") ? 443 : 80;
        return url.getScheme() + "://" + (url.getHost() == null ? url.getRawAuthority() : url.getHost() + ":" + port);
    }

    /** Returns S3's error code, such as {@code NoSuchKey}, or an empty string if the failure has none. */
    static String code(Throwable failure) {
        return failure instanceof AwsServiceException e && e.awsErrorDetails() != null
                ? Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), "")
                : "";
    }

    /**
     * Returns whether a failure deserves a retry that the SDK would not make. A malformed document does, because a
     * proxy can end a truncated response as if it were complete.
     */
    static boolean isTransient(Throwable failure) {
        return code(failure).equals("ConditionalRequestConflict") || failure.getCause() instanceof XMLStreamException;
    }

    /**
     * Translates a failure.
     *
     * @param action the start of the message, such as "cannot read s3://bucket/key"
     */
    TargetException translate(String action, Exception failure) {
        Throwable root = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AgentException e) {
                return new TargetException(e.kind(), action + ": " + e.getMessage());
            }
            if (cause instanceof AwsServiceException e) {
                return rejected(action, e);
            }
            if (cause instanceof SocketTimeoutException) {
                return new TargetException(
                        ErrorKind.TIMEOUT,
                        action + ": " + server + " did not respond for " + DurationText.format(limits.stall())
                                + "; check the server and the network");
            }
            if (cause instanceof CertificateException || cause instanceof SSLPeerUnverifiedException) {
                return new TargetException(
                        ErrorKind.IDENTITY,
                        action + ": the certificate of " + server + " is not trusted"
                                + CertificateDates.explain(cause)
                                        .map(": "::concat)
                                        .orElse(" (" + detail(cause.getMessage())
                                                + "); for a private CA, set backup.s3.caFile or --s3-ca-file"));
            }
            root = cause;
        }
        String reason = root instanceof UnknownHostException
                ? "unknown host"
                : detail(Objects.requireNonNullElse(
                        root.getMessage(), root.getClass().getSimpleName()));
        return new TargetException(
                ErrorKind.UNREACHABLE,
                action + ": the request to " + server + " failed (" + reason + "); check the endpoint and the network");
    }

    private TargetException rejected(String action, AwsServiceException e) {
        String code = code(e);
        int status = e.statusCode();
        AwsErrorDetails details = e.awsErrorDetails();
        String text = details == null ? "" : detail(details.errorMessage());
        String start = action + ": " + server + " responded with " + status + (code.isEmpty() ? "" : " " + detail(code))
                + (text.isEmpty() ? "" : " (" + text + ")") + "; ";
        Optional<String> region = Optional.ofNullable(details)
                .map(AwsErrorDetails::sdkHttpResponse)
                .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"));
        if (status == 507 || FULL.matcher(code).matches()) {
            return new TargetException(ErrorKind.NO_SPACE, start + "free some space, or raise the bucket's quota");
        }
        if (code.equals("NoSuchBucket")) {
            return new TargetException(ErrorKind.USAGE, start + "create the bucket, or correct its name");
        }
        if (status == 301
                || status == 307
                || REGION.contains(code)
                || (status == 400 && text.toLowerCase(Locale.ROOT).contains("region"))) {
            return new TargetException(
                    ErrorKind.USAGE,
                    start + "set backup.s3.region or --s3-region to "
                            + region.map(this::detail).orElse("the bucket's region"));
        }
        if (code.equals("RequestTimeTooSkewed")) {
            return new TargetException(ErrorKind.TOKEN, start + "correct this host's clock");
        }
        if (status == 407) {
            return new TargetException(ErrorKind.TOKEN, start + "check the user name and password in the proxy's URL");
        }
        if (CREDENTIALS.contains(code)) {
            return new TargetException(ErrorKind.TOKEN, start + "check the access key and the secret key");
        }
        if (status == 401 || status == 403) {
            return new TargetException(ErrorKind.TOKEN, start + "check the credentials' permissions for this bucket");
        }
        // S3 can report a server error in the body of a response with the status 200
        return status >= 500 || status == 429 || SERVER.contains(code)
                ? new TargetException(ErrorKind.UNREACHABLE, start + "check the server's health and free space")
                : new TargetException(ErrorKind.USAGE, start + "check the endpoint and the path style");
    }

    /** Returns text from the server or a library as one short line, without the credentials that it may repeat. */
    String detail(@Nullable String text) {
        String line = text == null ? "" : text;
        for (String secret : secrets.get()) {
            line = line.replace(secret, "[redacted]");
        }
        line = line.replaceAll("\\p{Cntrl}+", " ").strip().replaceAll("\\.$", "");
        return line.substring(0, Math.min(DETAIL_CHARS_MAX, line.length()));
    }
}
