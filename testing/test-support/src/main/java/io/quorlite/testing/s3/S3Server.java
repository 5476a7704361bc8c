package io.quorlite.testing.s3;

import static io.quorlite.testing.Repository.ROOT;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * SeaweedFS on loopback, with credentials and two buckets. All tests in a JVM share one server, which stops when the
 * JVM exits; each test takes its own {@linkplain #newLocation prefix} and, for faults, its own {@linkplain #relay
 * relay}.
 */
public final class S3Server {
    public static final String BUCKET = "backups";
    /** A bucket for which the server has no volume left, so every upload to it fails. */
    public static final String FULL_BUCKET = "full";

    /** A bucket that has a volume but does not exist, so that a test can create it with an object lock. */
    public static final String SPARE_BUCKET = "locked";

    public static final String ACCESS_KEY = "TESTACCESSKEY7Q2M4XW";
    public static final String SECRET_KEY = "test/secret+key0f9c1d7e5b3a86420fedcba987";
    public static final String MISSING = "no SeaweedFS: run .ci/install-seaweedfs, or set QUORLITE_WEED";

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final String READER = "reader";
    private static final String RESTRICTED = "restricted-";
    private static final int RESTRICTED_MAX = 200;
    private static @Nullable S3Server shared; // guarded by the class

    /**
     * An {@code s3://} URL, and credentials with the permissions that the manual prescribes: they can list the bucket,
     * but read, write and delete only the keys {@code PREFIX/*}. SeaweedFS authorizes {@code DeleteObjects} for the
     * whole bucket, so these credentials can delete only one key per request.
     */
    public record RestrictedLocation(String location, Path credentialsFile) {
        /** Returns the command-line options for these credentials and the server at {@code endpoint}. */
        public List<String> options(String endpoint) {
            return List.of("--s3-endpoint", endpoint, "--s3-credentials-file", credentialsFile.toString());
        }

        /** Returns the arguments of {@code config set} for these credentials and the server at {@code endpoint}. */
        public List<String> settings(String endpoint) {
            return List.of("backup.s3.endpoint=" + endpoint, "backup.s3.credentialsFile=" + credentialsFile);
        }
    }

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final AtomicInteger locations = new AtomicInteger();
    private final AtomicInteger restrictedLocations = new AtomicInteger();
    private final Path directory = Files.createTempDirectory("seaweedfs-");
    private final int masterPort = FreePorts.drawOne();
    private final int filerPort = FreePorts.drawOne();
    private final int port = FreePorts.drawOne();
    private final Process process;

    private S3Server(Path program) throws IOException {
        Files.writeString(directory.resolve("s3.json"), identities());
        writeCredentials(credentialsFile(), ACCESS_KEY);
        writeCredentials(getOnlyCredentialsFile(), READER);
        ProcessBuilder builder = new ProcessBuilder(command(program))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        builder.environment().clear();
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1");
        process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
    }

    /**
     * Returns the server's configuration, which it reads once, so the identities of all restricted locations are in it.
     */
    private static String identities() {
        StringJoiner all = new StringJoiner(",", "{\"identities\": [", "]}");
        all.add(identity(ACCESS_KEY, "Admin", "Read", "Write", "List"));
        all.add(identity(READER, "Read:" + BUCKET));
        for (int number = 1; number <= RESTRICTED_MAX; number++) {
            String objects = BUCKET + "/" + RESTRICTED + number + "/*";
            all.add(identity(RESTRICTED + number, "Read:" + objects, "Write:" + objects, "List:" + BUCKET));
        }
        return all.toString();
    }

    private static String identity(String accessKey, String... actions) {
        return """
                {"name": "%s", "actions": ["%s"], "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}
                """.formatted(accessKey, String.join("\", \"", actions), accessKey, SECRET_KEY);
    }

    private static Path writeCredentials(Path file, String accessKey) throws IOException {
        return Files.writeString(
                file, "[default]\naws_access_key_id = " + accessKey + "\naws_secret_access_key = " + SECRET_KEY + "\n");
    }

    private List<String> command(Path program) throws IOException {
        return List.of(
                program.toString(),
                "-logtostderr",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.port=" + masterPort,
                "-master.port.grpc=" + FreePorts.drawOne(),
                "-volume.port=" + FreePorts.drawOne(),
                "-volume.port.grpc=" + FreePorts.drawOne(),
                "-volume.max=3",
                "-volume.minFreeSpace=0",
                "-filer",
                "-filer.port=" + filerPort,
                "-filer.port.grpc=" + FreePorts.drawOne(),
                "-filer.localSocket=" + directory.resolve("filer.sock"),
                "-s3",
                "-s3.config=" + directory.resolve("s3.json"),
                "-s3.port=" + port,
                "-s3.port.grpc=" + FreePorts.drawOne(),
                "-s3.port.iceberg=0",
                "-s3.iam=false",
                "-s3.localSocket=" + directory.resolve("s3.sock"));
    }

    /** Returns the server, and starts it on the first call. Skips the calling test if SeaweedFS is not installed. */
    public static synchronized S3Server shared() throws IOException {
        if (shared == null) {
            Optional<Path> program = program();
            assumeTrue(program.isPresent(), MISSING);
            S3Server server = new S3Server(program.orElseThrow());
            server.prepare();
            shared = server;
        }
        return shared;
    }

    /** Finds {@code weed} through {@code QUORLITE_WEED}, in {@code target/seaweedfs/bin}, or on the path. */
    public static Optional<Path> program() {
        return Stream.concat(
                        Stream.of(
                                System.getenv().getOrDefault("QUORLITE_WEED", ""), ROOT + "/target/seaweedfs/bin/weed"),
                        Stream.of(System.getenv("PATH").split(":")).map(folder -> folder + "/weed"))
                .map(Path::of)
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .map(Path::toAbsolutePath)
                .findFirst();
    }

    /** Creates the buckets, and gives all volumes away: to two buckets, and to the server's own records. */
    private void prepare() {
        await(masterPort, "GET", "/dir/assign?collection=" + BUCKET, 200);
        await(masterPort, "GET", "/dir/assign?collection=" + SPARE_BUCKET, 200);
        await(masterPort, "GET", "/dir/assign", 200);
        await(filerPort, "POST", "/buckets/" + BUCKET + "/", 201);
        await(filerPort, "POST", "/buckets/" + FULL_BUCKET + "/", 201);
        await(port, "GET", "/" + BUCKET, 403);
    }

    private void await(int to, String method, String path, int status) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(CALL_TIMEOUT)
                .build();
        Polling.await("SeaweedFS to respond to " + path + " with " + status, () -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("SeaweedFS exited:\n" + Files.readString(directory.resolve("log")));
            }
            try {
                return http.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == status;
            } catch (IOException e) {
                return false;
            }
        });
    }

    public int port() {
        return port;
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** Returns an AWS credentials file with the server's keys in the default profile. */
    public Path credentialsFile() {
        return directory.resolve("credentials");
    }

    /**
     * Returns an AWS credentials file whose keys can get the objects of {@link #BUCKET}, but not list or write them.
     */
    public Path getOnlyCredentialsFile() {
        return directory.resolve(READER);
    }

    /** Returns an {@code s3://} URL whose prefix no other test uses. */
    public String newLocation() {
        return "s3://" + BUCKET + "/test-" + locations.incrementAndGet();
    }

    /** Returns a prefix that no other test uses, with credentials that the server limits to that prefix. */
    public RestrictedLocation newRestrictedLocation() throws IOException {
        int number = restrictedLocations.incrementAndGet();
        if (number > RESTRICTED_MAX) {
            throw new IllegalStateException("all " + RESTRICTED_MAX + " restricted locations are taken");
        }
        String name = RESTRICTED + number;
        return new RestrictedLocation("s3://" + BUCKET + "/" + name, writeCredentials(directory.resolve(name), name));
    }

    /** Starts a relay that rejects overwrites, for any location and credentials. The caller closes the relay. */
    public WriteOnceRelay writeOnceRelay() throws IOException {
        return new WriteOnceRelay(port, this::exists);
    }

    /** Returns whether the object at a URL-encoded path {@code /BUCKET/KEY} exists. */
    private boolean exists(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + filerPort + "/buckets" + path))
                .method("HEAD", HttpRequest.BodyPublishers.noBody())
                .timeout(CALL_TIMEOUT)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() / 100 == 2;
    }

    /** Starts a relay in front of the server. The caller closes the relay. */
    public FaultyRelay relay() throws IOException {
        return new FaultyRelay(port);
    }

    /** Returns the command-line options for this server, reached at {@code endpoint}. */
    public List<String> options(String endpoint) {
        return List.of(
                "--s3-endpoint",
                endpoint,
                "--s3-credentials-file",
                credentialsFile().toString());
    }

    /** Returns the arguments of {@code config set} for this server, reached at {@code endpoint}. */
    public List<String> settings(String endpoint) {
        return List.of("backup.s3.endpoint=" + endpoint, "backup.s3.credentialsFile=" + credentialsFile());
    }

    private void stop() {
        try {
            process.destroyForcibly().waitFor(CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        } catch (IOException | InterruptedException e) {
            System.err.println("cannot delete " + directory + ": " + e);
        }
    }
}
