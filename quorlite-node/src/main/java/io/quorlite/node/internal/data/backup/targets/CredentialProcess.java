package io.quorlite.node.internal.data.backup.targets;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The credentials that a profile's {@code credential_process} prints. The SDK's provider is not used, because it has no
 * timeout and cannot be cancelled. No message quotes the process's output. Only {@link #close} is thread-safe.
 */
final class CredentialProcess implements AwsCredentialsProvider, SdkAutoCloseable {
    private static final Duration RENEW_BEFORE_EXPIRY = Duration.ofMinutes(1);
    private static final int OUTPUT_BYTES_MAX = 64 << 10;
    private static final long POLL_MILLIS = 20;

    private record Output(
            @SerializedName("Version") int version,
            @SerializedName("AccessKeyId") String id,
            @SerializedName("SecretAccessKey") String secret,
            @SerializedName("SessionToken") @Nullable String token,
            @SerializedName("Expiration") @Nullable String expiration) {}

    private final String command;
    private final String profile;
    private final Duration timeout;
    private @Nullable AwsCredentials credentials;
    private Instant expiry = Instant.MAX;
    private @Nullable Process running; // guarded by this
    private boolean closed; // guarded by this

    CredentialProcess(String command, String profile, Duration timeout) {
        this.command = command;
        this.profile = profile;
        this.timeout = timeout;
    }

    @Override
    public AwsCredentials resolveCredentials() {
        AwsCredentials known = credentials;
        if (known != null && Instant.now().plus(RENEW_BEFORE_EXPIRY).isBefore(expiry)) {
            return known;
        }
        try {
            return renew(run());
        } catch (AgentException e) {
            if (known != null && Instant.now().isBefore(expiry)) {
                return known;
            }
            throw e;
        }
    }

    private AwsCredentials renew(String text) {
        try {
            Output output = new Gson().fromJson(text, Output.class);
            if (output.version == 1) {
                AwsCredentials parsed = output.token == null
                        ? AwsBasicCredentials.create(output.id, output.secret)
                        : AwsSessionCredentials.create(output.id, output.secret, output.token);
                expiry = output.expiration == null
                        ? Instant.MAX
                        : OffsetDateTime.parse(output.expiration).toInstant();
                credentials = parsed;
                return parsed;
            }
        } catch (RuntimeException e) {
            throw failure("printed no credentials");
        }
        throw failure("printed no credentials of version 1");
    }

    /** Runs the process, and returns its output. Polls, because a read from a pipe ignores interrupts. */
    private String run() {
        long startNanos = System.nanoTime();
        try {
            Process process = start();
            process.getOutputStream().close();
            InputStream pipe = process.getInputStream();
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            for (boolean exited = false; !exited; ) {
                exited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
                output.writeBytes(pipe.readNBytes(pipe.available()));
                if (output.size() > OUTPUT_BYTES_MAX) {
                    throw failure("printed more than " + (OUTPUT_BYTES_MAX >> 10) + " KiB");
                }
                if (!exited && System.nanoTime() - startNanos > timeout.toNanos()) {
                    throw failure("did not finish within " + DurationText.format(timeout));
                }
            }
            if (process.exitValue() != 0) {
                throw failure("failed with the exit code " + process.exitValue());
            }
            return output.toString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw failure("could not be run (" + e.getMessage() + ")");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure("was interrupted");
        } finally {
            kill();
        }
    }

    private synchronized Process start() throws IOException {
        if (closed) {
            throw new IOException("the S3 client is closed");
        }
        running = new ProcessBuilder("sh", "-c", command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return running;
    }

    private synchronized void kill() {
        if (running != null) {
            List<ProcessHandle> descendants =
                    running.isAlive() ? running.descendants().toList() : List.of();
            running.destroyForcibly(); // also closes the pipes
            descendants.forEach(ProcessHandle::destroyForcibly);
            running = null;
        }
    }

    private AgentException failure(String problem) {
        return new AgentException(
                ErrorKind.TOKEN,
                "the credential_process of profile '" + profile + "' " + problem
                        + "; run it as the same user to see why");
    }

    /** Kills a running process and its descendants. */
    @Override
    public synchronized void close() {
        closed = true;
        kill();
    }
}
