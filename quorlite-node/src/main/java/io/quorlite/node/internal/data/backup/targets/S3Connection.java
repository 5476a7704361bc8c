package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** The SDK's client for one set of {@link S3Settings}, and the translation of its errors. Thread-safe. */
final class S3Connection implements AutoCloseable {
    private static final String REGION_DEFAULT = "us-east-1";

    private final S3Credentials credentials;
    private final WatchedHttpClient http;
    private final S3Client client;
    private final S3Errors errors;

    /**
     * Reads the CA and profile files. Does not contact the server.
     *
     * @throws AgentException if a file is missing or invalid
     */
    S3Connection(S3Settings settings, S3Limits limits) throws TargetException {
        credentials = new S3Credentials(
                settings, limits, (tokenFile, role) -> webIdentity(settings, limits, tokenFile, role));
        Optional<URI> custom = endpoint(settings);
        String region = region(settings);
        URI endpoint = custom.orElseGet(() -> URI.create("https://s3." + region + ".amazonaws.com"));
        Optional<URI> proxy = S3Proxies.select(settings, endpoint);
        errors = new S3Errors(endpoint, proxy.orElse(null), limits, credentials::secrets);
        http = new WatchedHttpClient(http(settings, endpoint, proxy, limits), limits.stall());
        try {
            client = client(
                    custom, region, Objects.requireNonNullElse(settings.pathStyle(), custom.isPresent()), limits);
        } catch (RuntimeException e) {
            http.close();
            throw e;
        }
    }

    private AwsCredentialsProvider webIdentity(S3Settings settings, S3Limits limits, Path tokenFile, String role)
            throws TargetException {
        return new WebIdentity(
                settings,
                tokenFile,
                role,
                region(settings),
                sts -> new WatchedHttpClient(
                        http(settings, sts, S3Proxies.select(settings, sts), limits), limits.stall()));
    }

    private Optional<URI> endpoint(S3Settings settings) throws TargetException {
        if (settings.endpoint() != null) {
            return Optional.of(settings.endpoint());
        }
        return settings.variable(S3Settings::parseEndpoint, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .or(() -> fromProfile("endpoint_url", S3Settings::parseEndpoint));
    }

    private String region(S3Settings settings) throws TargetException {
        if (settings.region() != null) {
            return settings.region();
        }
        return settings.variable(S3Settings::parseRegion, "AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> fromProfile("region", S3Settings::parseRegion))
                .orElse(REGION_DEFAULT);
    }

    private <T> Optional<T> fromProfile(String property, Function<String, T> parser) {
        try {
            return credentials.property(property).map(parser);
        } catch (IllegalArgumentException e) {
            throw new AgentException(ErrorKind.USAGE, property + " in the AWS profile " + e.getMessage());
        }
    }

    private S3Client client(Optional<URI> endpoint, String region, boolean pathStyle, S3Limits limits) {
        BackoffStrategy backoff = BackoffStrategy.exponentialDelayHalfJitter(limits.backoff(), limits.stall());
        S3ClientBuilder builder = S3Client.builder()
                .httpClient(http)
                .region(Region.of(region))
                .credentialsProvider(credentials::resolveCredentials)
                .forcePathStyle(pathStyle)
                .defaultsMode(DefaultsMode.STANDARD) // the mode "auto" would query the instance metadata
                // Many S3-compatible servers reject CRC checksums and aws-chunked bodies. All accept Content-MD5.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(
                        all -> all.defaultProfileFile(ProfileFile.aggregator().build())
                                .addExecutionInterceptor(new BufferedResponses())
                                .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                        .maxAttempts(limits.attempts())
                                        .backoffStrategy(backoff)
                                        .throttlingBackoffStrategy(backoff)
                                        .circuitBreakerEnabled(false)
                                        .retryOnException(S3Errors::isTransient)
                                        .build()));
        endpoint.ifPresent(url -> builder.endpointOverride(new HostAlias(url).url()));
        return builder.build();
    }

    private SdkHttpClient http(S3Settings settings, URI endpoint, Optional<URI> proxy, S3Limits limits) {
        Apache5HttpClient.Builder builder = Apache5HttpClient.builder()
                .connectionTimeout(limits.stall())
                .socketTimeout(limits.stall())
                .maxConnections(S3Limits.CONNECTIONS_MAX)
                .useIdleConnectionReaper(false)
                .dnsResolver(new SystemDefaultDnsResolver() {
                    @Override
                    public InetAddress[] resolve(String host) throws UnknownHostException {
                        return super.resolve(new HostAlias(endpoint).realName(host));
                    }
                })
                .expectContinueEnabled(false)
                .proxyConfiguration(proxyConfiguration(proxy));
        if (endpoint.getScheme().equals("https")
                || proxy.map(URI::getScheme).orElse("").equals("https")) {
            TrustManager trust = Optional.ofNullable(settings.caFile())
                    .or(() -> settings.variable("AWS_CA_BUNDLE").map(Path::of))
                    .or(() -> fromProfile("ca_bundle", Path::of))
                    .map(S3Trust::only)
                    .orElseGet(S3Trust::system);
            builder.tlsTrustManagersProvider(() -> new TrustManager[] {trust});
        }
        return builder.build();
    }

    private static ProxyConfiguration proxyConfiguration(Optional<URI> proxy) {
        ProxyConfiguration.Builder builder =
                ProxyConfiguration.builder().useSystemPropertyValues(false).useEnvironmentVariableValues(false);
        proxy.ifPresent(url -> {
            builder.endpoint(URI.create(S3Errors.address(url)));
            if (url.getUserInfo() != null) {
                String[] user = url.getUserInfo().split(":", 2);
                builder.username(user[0]).password(user.length > 1 ? user[1] : "");
            }
        });
        return builder.build();
    }

    S3Client client() {
        return client;
    }

    S3Errors errors() {
        return errors;
    }

    @Override
    public void close() {
        http.close();
        client.close();
        credentials.close();
    }
}
