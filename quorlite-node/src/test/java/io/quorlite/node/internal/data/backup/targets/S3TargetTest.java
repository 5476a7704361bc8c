package io.quorlite.node.internal.data.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.s3.FaultyRelay;
import io.quorlite.testing.s3.FaultyRelay.Mode;
import io.quorlite.testing.s3.S3Server;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the S3 target against SeaweedFS, with small pages and parts, and with faults between the two. */
@Full
class S3TargetTest extends TargetContract {
    private static final int PART = 5 << 20;
    private static final S3Limits LIMITS = new S3Limits(Duration.ofSeconds(60), 3, Duration.ofMillis(5), PART, 2);
    private static final S3Limits IMPATIENT =
            new S3Limits(Duration.ofMillis(500), 1, Duration.ofMillis(5), 4 * PART, 2);

    private final S3Server server = S3Server.shared();
    private final FaultyRelay relay = server.relay();
    private final String location = server.newLocation();

    S3TargetTest() throws IOException {}

    @AfterEach
    void closeRelay() throws IOException {
        relay.close();
    }

    @Override
    BackupTarget open() {
        return open(location, LIMITS);
    }

    private BackupTarget open(String url, S3Limits limits) {
        return S3Target.open(S3Location.parse(url), settings(relay.endpoint(), S3Server.SECRET_KEY), limits);
    }

    private S3Settings settings(String endpoint, String secret) {
        Map<String, String> variables = Map.of(
                "HOME",
                temporary.toString(),
                "AWS_ENDPOINT_URL",
                endpoint,
                "AWS_ACCESS_KEY_ID",
                S3Server.ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY",
                secret);
        return new S3Settings(null, null, null, null, null, null, null, variables, null);
    }

    private List<String> unfinishedUploads() throws IOException {
        try (S3Connection direct = new S3Connection(settings(server.endpoint(), S3Server.SECRET_KEY), LIMITS)) {
            String prefix = S3Location.parse(location).keyOf("");
            return direct
                    .client()
                    .listMultipartUploads(all -> all.bucket(S3Server.BUCKET).prefix(prefix))
                    .uploads()
                    .stream()
                    .map(upload -> upload.key().substring(prefix.length()))
                    .toList();
        }
    }

    private static void assertFails(ThrowingCallable call, ErrorKind exitCode, String text) {
        Throwable failure = catchThrowable(call);
        assertThat(failure).isInstanceOf(TargetException.class).hasMessageContaining(text);
        assertThat(ErrorTranslator.kind(failure)).as(failure.getMessage()).isEqualTo(exitCode);
    }

    @Test
    void uploadsInPartsAndRetriesOnlyTheBrokenPart() throws IOException {
        byte[] content = random(2 * PART + 1);
        List<Long> progress = new ArrayList<>();
        try (BackupTarget target = open()) {
            relay.after(PART + PART / 4, relay::disconnect);
            target.put("big", file(content), progress::add);

            assertThat(progress).containsExactly((long) PART, 2L * PART, 2L * PART + 1);
            assertThat(relay.uploadedBytes()).isBetween(2L * PART + PART / 5, 3L * PART);
            assertThat(Arrays.equals(read(target, "big"), content)).isTrue();
            assertThat(unfinishedUploads()).isEmpty();
        }
    }

    @Test
    void resumesABrokenDownloadUnlessTheObjectWasReplaced() throws IOException {
        byte[] content = random(PART);
        try (BackupTarget target = open()) {
            target.put("big", file(content));
            relay.after(PART / 2, relay::disconnect);

            assertThat(Arrays.equals(read(target, "big"), content)).isTrue();
            assertThat(relay.connections()).isEqualTo(2);
            assertThat(relay.downloadedBytes()).isLessThan(PART + PART / 4);

            relay.set(Mode.SLOW);
            try (InputStream in = target.open("big");
                    BackupTarget direct =
                            BackupTargets.open(location, settings(server.endpoint(), S3Server.SECRET_KEY))) {
                relay.set(Mode.HANGING);
                direct.put("big", file(random(PART - 1)));
                relay.disconnect();
                relay.set(Mode.UP);
                assertFails(in::readAllBytes, ErrorKind.OVERTAKEN, "the object was replaced");
            }
        }
    }

    @Test
    void readsTheStartOfAnObjectWithoutTheRest() throws IOException {
        try (BackupTarget target = open()) {
            target.put("big", file(random(1 << 20)));

            assertThat(target.readStart("big", 4096)).hasSize(4096);
            assertThat(relay.downloadedBytes()).isLessThan(8192);
        }
    }

    @Test
    void retriesAServerThatIsDownAndRecoversWithIt() throws IOException {
        try (BackupTarget target = open()) {
            relay.set(Mode.DOWN);
            assertFails(
                    () -> target.list(""), ErrorKind.UNREACHABLE, "cannot list " + location + ": the request to http");
            assertThat(relay.connections()).isEqualTo(LIMITS.attempts());

            relay.set(Mode.UP);
            assertThat(target.list("")).isEmpty();
        }
    }

    @Test
    void timesOutIfTheServerHangsInEitherDirection() throws IOException {
        Path big = file(random(3 * PART)); // more than the socket buffers hold, so that the write blocks
        try (BackupTarget patient = open();
                BackupTarget target = open(location, IMPATIENT)) {
            patient.put("a", file(random(1 << 20)));
            relay.after(100_000, () -> relay.set(Mode.HANGING));
            assertFails(() -> read(target, "a"), ErrorKind.TIMEOUT, "did not respond");
            assertFails(() -> target.list(""), ErrorKind.TIMEOUT, "did not respond");
            assertFails(() -> target.put("b", big), ErrorKind.TIMEOUT, "did not respond");
        }
    }

    @Test
    @RealTime
    void aSlowTransferMayTakeLongerThanTheTimeout() throws IOException {
        Path big = file(random(4 * PART));
        try (BackupTarget target =
                open(location, new S3Limits(Duration.ofSeconds(3), 1, LIMITS.backoff(), 4 * PART, 2))) {
            relay.slowTo(6_000_000); // so the single request takes at least 3.5 s
            target.put("a", big);

            assertThat(target.list("")).extracting(StoredObject::bytes).containsExactly(4L * PART);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInterruptOrACloseEndsABlockedCall(boolean interrupt) throws Exception {
        Path big = file(random(PART));
        try (BackupTarget target = open()) {
            target.put("a", big);
            for (ThrowingCallable call :
                    List.<ThrowingCallable>of(() -> read(target, "a"), () -> target.put("b", big))) {
                relay.set(Mode.UP);
                relay.after(100_000, () -> relay.set(Mode.HANGING));
                CompletableFuture<Throwable> failure = new CompletableFuture<>();
                Thread caller = DaemonThreads.start("caller", () -> failure.complete(catchThrowable(call)));
                Polling.await("the call to block", () -> relay.mode() == Mode.HANGING || failure.isDone());
                if (interrupt) {
                    caller.interrupt();
                } else {
                    target.close();
                }
                assertThat(failure.get(LIMITS.stall().toSeconds() / 2, TimeUnit.SECONDS))
                        .isInstanceOf(InterruptedIOException.class);
            }
        }
    }

    @Test
    void closingADownloadDoesNotWaitForAHangingServer() throws Exception {
        try (BackupTarget target = open()) {
            target.put("a", file(random(16_000)));
            relay.after(8_000, () -> relay.set(Mode.HANGING));
            FutureTask<Boolean> found = new FutureTask<>(() -> target.find("a").isPresent());
            DaemonThreads.start("caller", found);

            assertThat(found.get(LIMITS.stall().toSeconds() / 2, TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    @Test
    void abortsAnInterruptedMultipartUpload() throws IOException {
        Path big = file(random(PART + 1));
        try (BackupTarget target = open()) {
            assertThatThrownBy(() -> target.put(
                            "big", big, bytes -> Thread.currentThread().interrupt()))
                    .isInstanceOf(IOException.class);

            assertThat(Thread.interrupted()).isTrue();
            assertThat(unfinishedUploads()).isEmpty();
            assertThat(target.list("")).isEmpty();
        }
    }

    @Test
    void discardsThePartsThatAKilledUploaderLeft() throws IOException {
        Path big = file(random(PART + 1));
        try (BackupTarget target = open()) {
            for (String name : List.of("log/1", "log/2", "log/3", "other")) {
                relay.set(Mode.UP);
                assertThatThrownBy(() -> target.put(name, big, bytes -> relay.set(Mode.DOWN)))
                        .isInstanceOf(TargetException.class);
            }
            relay.set(Mode.UP);
            assertThat(target.list("log/")).isEmpty();

            target.discardUnfinished("log/", Instant.now().minusSeconds(3600));
            assertThat(unfinishedUploads()).hasSize(4);
            target.discardUnfinished("log/", Instant.now().plusSeconds(3600));
            assertThat(unfinishedUploads()).containsExactly("other");
        }
    }

    @Test
    void aFullServerStoresNothing() throws IOException {
        try (BackupTarget target =
                open("s3://" + S3Server.FULL_BUCKET, new S3Limits(LIMITS.stall(), 1, LIMITS.backoff(), PART, 2))) {
            assertFails(() -> target.put("a", file(random(100_000))), ErrorKind.UNREACHABLE, "free space");
            assertThat(target.list("")).extracting(StoredObject::name).isEmpty();
        }
    }

    @Test
    void aMissingBucketIsAnErrorAndNotAMissingObject() {
        try (BackupTarget target = open("s3://missing/prefix", LIMITS)) {
            assertFails(() -> target.list(""), ErrorKind.USAGE, "NoSuchBucket");
            assertFails(() -> target.open("a"), ErrorKind.USAGE, "create the bucket");
        }
    }

    @Test
    void wrongCredentialsAreNamedButNotShown() {
        try (BackupTarget target = BackupTargets.open(location, settings(relay.endpoint(), "wrong-secret"))) {
            assertFails(
                    () -> target.putIfAbsent("a", random(1)),
                    ErrorKind.TOKEN,
                    "check the access key and the secret key");
            assertThatThrownBy(() -> target.list("")).message().doesNotContain("wrong-secret", S3Server.ACCESS_KEY);
        }
    }
}
