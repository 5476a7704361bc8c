package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Temporary credentials that STS gives in exchange for a token file, such as that of a Kubernetes service account. The
 * SDK renews them before they expire, with the file's current content. Thread-safe.
 */
final class WebIdentity implements AwsCredentialsProvider, SdkAutoCloseable {
    private final SdkHttpClient http;
    private final StsClient sts;
    private final StsAssumeRoleWithWebIdentityCredentialsProvider provider;
    private final String exchange;

    /** @param clients creates an HTTP client for an endpoint, with the CAs and the proxy of S3 */
    WebIdentity(S3Settings settings, Path tokenFile, String role, String region, Clients clients)
            throws TargetException {
        Optional<URI> custom = settings.variable(S3Settings::parseEndpoint, "AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL");
        URI endpoint = custom.orElseGet(() -> URI.create("https://sts." + region + ".amazonaws.com"));
        exchange = S3Errors.address(endpoint) + " gave no credentials for the role " + role + " and the token in "
                + tokenFile;
        http = clients.to(endpoint);
        var builder = StsClient.builder()
                .httpClient(http)
                .region(Region.of(region))
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .defaultsMode(DefaultsMode.STANDARD) // the mode "auto" would query the instance metadata
                .overrideConfiguration(
                        all -> all.defaultProfileFile(ProfileFile.aggregator().build())
                                .addExecutionInterceptor(new BufferedResponses()));
        custom.ifPresent(url -> builder.endpointOverride(new HostAlias(url).url()));
        sts = builder.build();
        provider = StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                .stsClient(sts)
                .refreshRequest(() -> AssumeRoleWithWebIdentityRequest.builder()
                        .roleArn(role)
                        .roleSessionName(
                                settings.variable("AWS_ROLE_SESSION_NAME").orElse("quorlite"))
                        .webIdentityToken(SecretText.read(tokenFile).strip())
                        .build())
                .build();
    }

    interface Clients {
        SdkHttpClient to(URI endpoint) throws TargetException;
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return provider.resolveCredentials();
        } catch (AgentException e) {
            throw e;
        } catch (RuntimeException e) {
            String code = S3Errors.code(e); // the server's message may quote the token
            throw code.matches("\\w{1,64}")
                    ? new AgentException(ErrorKind.TOKEN, exchange + " (" + code + "); check the role's trust policy")
                    : new AgentException(
                            ErrorKind.UNREACHABLE, exchange + "; check AWS_ENDPOINT_URL_STS, the CA and the network");
        }
    }

    @Override
    public void close() {
        http.close();
        provider.close();
        sts.close();
    }
}
