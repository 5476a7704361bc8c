package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Finds the credentials and the profile for S3. The order is: a configured credentials file or profile, the variables
 * with keys, a web identity token, the AWS files in the home directory, a container's credentials endpoint, and the EC2
 * instance's role.
 *
 * <p>The SDK's default chain is not used. It queries the instance metadata address on every host that has no
 * credentials, and it ignores a change to a file. Thread-safe.
 */
final class S3Credentials implements AwsCredentialsProvider, AutoCloseable {
    private static final String HINT =
            "set backup.s3.credentialsFile or --s3-credentials-file, or AWS_ACCESS_KEY_ID and"
                    + " AWS_SECRET_ACCESS_KEY";

    private final S3Settings settings;
    private final S3Limits limits;
    private final TokenExchange webIdentity;
    private final Path credentialsFile;
    private final Path configFile;
    private final String profileName;
    private final Lock resolving = new ReentrantLock(); // close does not take it, because a source may hang
    private List<Long> sourceFileVersions = List.of(); // guarded by resolving
    private volatile @Nullable AwsCredentialsProvider source; // written under this
    private boolean closed; // guarded by this
    private volatile @Nullable AwsCredentials last;

    /** Creates the provider for a token file and a role. */
    interface TokenExchange {
        AwsCredentialsProvider of(Path tokenFile, String role) throws TargetException;
    }

    S3Credentials(S3Settings settings, S3Limits limits, TokenExchange webIdentity) {
        this.limits = limits;
        this.webIdentity = webIdentity;
        this.settings = settings;
        Path home = Path.of(settings.variable("HOME").orElse(System.getProperty("user.home")), ".aws");
        credentialsFile = Optional.ofNullable(settings.credentialsFile())
                .or(() -> settings.variable("AWS_SHARED_CREDENTIALS_FILE").map(Path::of))
                .orElse(home.resolve("credentials"));
        configFile = settings.variable("AWS_CONFIG_FILE").map(Path::of).orElse(home.resolve("config"));
        profileName = Optional.ofNullable(settings.profile())
                .or(() -> settings.variable("AWS_PROFILE"))
                .orElse("default");
    }

    /** Returns a property of the selected profile, such as {@code region}. */
    Optional<String> property(String name) {
        return profile().flatMap(profile -> profile.property(name)).filter(value -> !value.isBlank());
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            resolving.lockInterruptibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentException(ErrorKind.INTERRUPTED, "the wait for credentials was interrupted");
        }
        try {
            return resolve(currentSource());
        } finally {
            resolving.unlock();
        }
    }

    private AwsCredentialsProvider currentSource() {
        List<Long> versions = List.of(
                credentialsFile.toFile().lastModified(),
                credentialsFile.toFile().length(),
                configFile.toFile().lastModified());
        AwsCredentialsProvider current = source;
        if (current == null || !versions.equals(sourceFileVersions)) {
            current = findSource();
            replaceSource(current);
            sourceFileVersions = versions;
        }
        return current;
    }

    private synchronized void replaceSource(@Nullable AwsCredentialsProvider next) {
        if (source instanceof SdkAutoCloseable previous) {
            previous.close();
        }
        source = next;
        if (closed && next != null) {
            replaceSource(null);
            throw new IllegalStateException("the S3 client is closed");
        }
    }

    private AwsCredentials resolve(AwsCredentialsProvider provider) {
        try {
            AwsCredentials credentials = provider.resolveCredentials();
            last = credentials;
            return credentials;
        } catch (AgentException e) {
            throw e;
        } catch (RuntimeException e) {
            // the SDK's message may quote the endpoint's response
            throw missing("the credentials endpoint of this container or instance returned no credentials");
        }
    }

    private AwsCredentialsProvider findSource() {
        boolean configured = settings.credentialsFile() != null || settings.profile() != null;
        Optional<String> id = settings.variable("AWS_ACCESS_KEY_ID");
        if (!configured && id.isPresent()) {
            String secret = settings.variable("AWS_SECRET_ACCESS_KEY")
                    .orElseThrow(() -> missing("AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not"));
            return keys(id.get(), secret, settings.variable("AWS_SESSION_TOKEN"));
        }
        Optional<String> token = settings.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
        if (!configured && token.isPresent()) {
            String role = settings.variable("AWS_ROLE_ARN")
                    .orElseThrow(() -> missing("AWS_WEB_IDENTITY_TOKEN_FILE is set, but AWS_ROLE_ARN is not"));
            try {
                return webIdentity.of(Path.of(token.get()), role);
            } catch (TargetException e) {
                throw ErrorTranslator.toAgentException(e);
            }
        }
        Optional<AwsCredentialsProvider> fromProfile = fromProfile();
        if (fromProfile.isPresent()) {
            return fromProfile.get();
        }
        if (configured) {
            throw missing("there is no profile [" + profileName
                    + "] with aws_access_key_id and aws_secret_access_key in " + credentialsFile);
        }
        if (settings.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
                .isPresent()) {
            return ContainerCredentialsProvider.builder().build();
        }
        if (settings.variable("AWS_EC2_METADATA_DISABLED").orElse("").equalsIgnoreCase("false")) {
            return InstanceProfileCredentialsProvider.builder().build();
        }
        throw missing("there are no S3 credentials; " + HINT + "; for the role of an EC2 instance, set"
                + " AWS_EC2_METADATA_DISABLED=false");
    }

    private Optional<AwsCredentialsProvider> fromProfile() {
        if (property("role_arn").isPresent() || property("sso_account_id").isPresent()) {
            throw missing("the profile '" + profileName + "' uses role_arn or SSO, which is not supported; use keys or"
                    + " credential_process");
        }
        Optional<String> id = property("aws_access_key_id");
        Optional<String> secret = property("aws_secret_access_key");
        if (id.isPresent() && secret.isPresent()) {
            return Optional.of(keys(id.get(), secret.get(), property("aws_session_token")));
        }
        return property("credential_process")
                .map(command -> new CredentialProcess(command, profileName, limits.credentialProcess()));
    }

    private static AwsCredentialsProvider keys(String id, String secret, Optional<String> token) {
        return StaticCredentialsProvider.create(
                token.isPresent()
                        ? AwsSessionCredentials.create(id, secret, token.get())
                        : AwsBasicCredentials.create(id, secret));
    }

    private Optional<Profile> profile() {
        ProfileFile.Aggregator files = ProfileFile.aggregator();
        if (settings.credentialsFile() != null || Files.isReadable(credentialsFile)) {
            files.addFile(read(credentialsFile, ProfileFile.Type.CREDENTIALS));
        }
        if (Files.isReadable(configFile)) {
            files.addFile(read(configFile, ProfileFile.Type.CONFIGURATION));
        }
        return files.build().profile(profileName);
    }

    private static ProfileFile read(Path file, ProfileFile.Type type) {
        String text = SecretText.read(file);
        try {
            return ProfileFile.builder().content(text).type(type).build();
        } catch (RuntimeException e) {
            Matcher line = Pattern.compile("line \\d+").matcher(String.valueOf(e.getMessage()));
            throw new AgentException(
                    ErrorKind.USAGE,
                    file + (line.find() ? ", " + line.group() : "") + ": expected a profile such as [default], followed"
                            + " by lines such as aws_access_key_id = ID");
        }
    }

    private static AgentException missing(String message) {
        return new AgentException(ErrorKind.TOKEN, message);
    }

    /** Returns the credentials in use, so that they can be removed from a server's error message. */
    List<String> secrets() {
        AwsCredentials credentials = last;
        if (credentials == null) {
            return List.of();
        }
        return credentials instanceof AwsSessionCredentials session
                ? List.of(session.sessionToken(), session.secretAccessKey(), session.accessKeyId())
                : List.of(credentials.secretAccessKey(), credentials.accessKeyId());
    }

    @Override
    public synchronized void close() {
        closed = true;
        replaceSource(null);
    }
}
