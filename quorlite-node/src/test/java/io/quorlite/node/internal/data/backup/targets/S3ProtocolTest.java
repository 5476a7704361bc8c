package io.quorlite.node.internal.data.backup.targets;

import static io.quorlite.node.internal.data.backup.targets.ScriptedServer.EMPTY_LISTING;
import static io.quorlite.node.internal.data.backup.targets.ScriptedServer.error;
import static io.quorlite.node.internal.data.backup.targets.ScriptedServer.response;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpHandler;
import io.quorlite.common.internal.Pem;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.SelfSignedCertificate;
import io.quorlite.node.internal.data.backup.targets.ScriptedServer.Received;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.s3.FaultyRelay;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the requests that the S3 target sends, and its handling of responses that only other servers give. */
@Full
class S3ProtocolTest {
    private static final String SECRET = "top/secret+key";
    private static final S3Limits LIMITS = new S3Limits(Duration.ofSeconds(60), 3, Duration.ofMillis(1), 4, 2);
    private static final HttpHandler NO_KEY = error(404, "NoSuchKey", "");
    private static final HttpHandler OK = response(200, "");
    private static final HttpHandler LISTING = response(200, EMPTY_LISTING);

    @TempDir
    Path home;

    private final ScriptedServer server = new ScriptedServer();
    private final Map<SettingKey, String> config =
            new EnumMap<>(Map.of(SettingKey.BACKUP_S3_ENDPOINT, server.endpoint()));
    private final Map<String, String> variables =
            new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "FROMVARIABLE", "AWS_SECRET_ACCESS_KEY", SECRET));

    S3ProtocolTest() throws IOException {}

    @AfterEach
    void stopServer() {
        server.close();
    }

    private BackupTarget open() {
        variables.put("HOME", home.toString());
        S3Settings settings =
                S3Settings.of(Configuration.load(config, Map.of(), home.resolve("config.yaml")), home, variables);
        return S3Target.open(S3Location.parse("s3://bucket/p"), settings, LIMITS);
    }

    private Throwable failureOfList() {
        try (BackupTarget target = open()) {
            return Objects.requireNonNull(catchThrowable(() -> target.list("")));
        }
    }

    /** Lists with a new target, and returns the request's key ID, date, region and signature. */
    private String authorization() throws IOException {
        server.respond(LISTING);
        try (BackupTarget target = open()) {
            assertThat(target.list("")).isEmpty();
        }
        return server.lastHeader("Authorization");
    }

    /** Responds to HEAD with the metadata of the last upload. */
    private HttpHandler headOfLastUpload() {
        return exchange -> {
            String header = "x-amz-meta-quorlite-upload";
            String id = server.received().stream()
                    .map(request -> request.headers().getFirst(header))
                    .filter(Objects::nonNull)
                    .reduce("", (older, newer) -> newer);
            response(200, "", header, id).handle(exchange);
        };
    }

    @Test
    void sendsContentMd5AndUploadsWithoutNewerChecksums() throws IOException {
        server.respond(OK, response(200, "<DeleteResult/>"));
        try (BackupTarget target = open()) {
            target.put("a", Files.writeString(home.resolve("a"), "abc"));
            assertThat(server.lastHeader("Content-MD5")).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
            target.delete(List.of("a", "b"));
        }

        assertThat(server.received())
                .extracting(Received::line)
                .containsExactly("PUT /bucket/p/a", "POST /bucket?delete");
        assertThat(server.received().get(0).headers().keySet())
                .noneMatch(name -> name.matches("(?i).*(checksum|trailer|content-encoding).*"));
        assertThat(server.received().get(1).headers()).containsKey("Content-md5");
    }

    @Test
    void deletesOneByOneIfTheServerHasNoBatchDeleteOrReportsAnError() throws IOException {
        HttpHandler deleted = response(204, "");
        server.respond(error(501, "NotImplemented", ""), deleted, NO_KEY);
        server.respond(
                response(200, "<DeleteResult><Error><Key>p/b</Key><Code>AccessDenied</Code></Error></DeleteResult>"),
                deleted,
                error(403, "AccessDenied", "locked"));
        try (BackupTarget target = open()) {
            target.delete(List.of("a", "b"));
            assertThat(server.received())
                    .extracting(Received::line)
                    .endsWith("DELETE /bucket/p/a", "DELETE /bucket/p/b");

            assertThatThrownBy(() -> target.delete(List.of("a", "b")))
                    .hasMessageContaining("cannot delete s3://bucket/p/b");
        }
    }

    @Test
    void conditionalPutSurvivesConflictsLostResponsesAndServersWithoutIt() throws IOException {
        HttpHandler taken = error(412, "PreconditionFailed", "");
        try (BackupTarget target = open()) {
            server.respond(NO_KEY, error(409, "ConditionalRequestConflict", ""), OK);
            assertThat(target.putIfAbsent("a", new byte[1])).isTrue();
            assertThat(server.lastHeader("If-None-Match")).isEqualTo("*");

            server.respond(NO_KEY, error(503, "SlowDown", ""), taken, headOfLastUpload());
            assertThat(target.putIfAbsent("a", new byte[1]))
                    .as("the first attempt stored it")
                    .isTrue();

            server.respond(NO_KEY, taken, response(200, "", "x-amz-meta-quorlite-upload", "another"));
            assertThat(target.putIfAbsent("a", new byte[1]))
                    .as("another writer stored it")
                    .isFalse();

            server.respond(NO_KEY, error(501, "NotImplemented", ""), OK, headOfLastUpload());
            assertThat(target.putIfAbsent("a", new byte[1]))
                    .as("without the condition")
                    .isTrue();
        }
    }

    @Test
    void anErrorInsideA200FailsTheMultipartUploadUnlessTheObjectIsStored() throws IOException {
        Path file = Files.writeString(home.resolve("a"), "12345");
        HttpHandler created =
                response(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
        HttpHandler part = response(200, "", "ETag", "\"e\"");
        try (BackupTarget target = open()) {
            HttpHandler failed = error(200, "InternalError", "try again");
            server.respond(created, part, part, failed, failed, failed, response(204, ""));
            assertThatThrownBy(() -> target.put("a", file))
                    .hasMessageContainingAll("InternalError", "the server's health");
            assertThat(server.received()).extracting(Received::line).endsWith("DELETE /bucket/p/a?uploadId=u");
        }
        try (ScriptedServer second = new ScriptedServer()) {
            config.put(SettingKey.BACKUP_S3_ENDPOINT, second.endpoint());
            second.respond(
                    created, part, part, error(503, "SlowDown", ""), error(404, "NoSuchUpload", ""), exchange -> {
                        String header = "x-amz-meta-quorlite-upload";
                        response(
                                        200,
                                        "",
                                        header,
                                        second.received().get(0).headers().getFirst(header))
                                .handle(exchange);
                    });
            try (BackupTarget target = open()) {
                target.put("a", file);
            }
            assertThat(second.received()).extracting(Received::line).endsWith("HEAD /bucket/p/a");
        }
    }

    @Test
    void aResponseThatEndsEarlyIsNeverTheWholeObject() throws IOException {
        server.respond(exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write(new byte[10]);
            exchange.getResponseBody().flush();
        });
        try (BackupTarget target = open()) {
            assertThatThrownBy(() -> TargetContract.read(target, "a")).isInstanceOf(TargetException.class);
        }
    }

    @Test
    void exchangesTheCurrentWebIdentityTokenForCredentials() throws IOException {
        Path token = Files.writeString(home.resolve("token"), "first-token\n");
        variables.clear();
        variables.putAll(Map.of(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                token.toString(),
                "AWS_ROLE_ARN",
                "arn:aws:iam::1:role/db",
                "AWS_ENDPOINT_URL_STS",
                server.endpoint()));
        try (BackupTarget target = open()) {
            server.respond(temporaryKey("EXPIRING", 5), LISTING, temporaryKey("RENEWED", 3_600), LISTING);
            assertThat(target.list("")).isEmpty();
            Files.writeString(token, "second-token");
            assertThat(target.list("")).isEmpty();
        }
        assertThat(server.received().get(0).body()).contains("WebIdentityToken=first-token", "role%2Fdb");
        assertThat(server.received().get(2).body()).contains("WebIdentityToken=second-token");
        assertThat(server.lastHeader("Authorization")).contains("RENEWED");

        server.respond(
                response(
                        403,
                        "<ErrorResponse><Error><Code>AccessDenied</Code><Message>second-token</Message></Error></ErrorResponse>"));
        assertThat(failureOfList())
                .hasMessageContainingAll("AccessDenied", "trust policy")
                .hasMessageNotContaining("second-token");
    }

    private static HttpHandler temporaryKey(String id, long seconds) {
        return response(200, """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult>
                <AssumedRoleUser><Arn>arn:aws:sts::1:assumed-role/db/quorlite</Arn></AssumedRoleUser><Credentials>
                <AccessKeyId>%s</AccessKeyId><SecretAccessKey>key</SecretAccessKey><SessionToken>session</SessionToken>
                <Expiration>%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                """.formatted(id, Instant.now().plusSeconds(seconds)));
    }

    @Test
    void readsTheVersionsOfATimeAcrossPages() throws IOException {
        String entry =
                "<%1$s><Key>p/%2$s</Key><VersionId>v%3$d</VersionId><Size>1</Size><LastModified>2027-01-0%3$dT00:00:00Z</LastModified></%1$s>";
        server.respond(
                response(
                        200,
                        "<ListVersionsResult><IsTruncated>true</IsTruncated><NextKeyMarker>p/a</NextKeyMarker><NextVersionIdMarker>v4</NextVersionIdMarker>"
                                + entry.formatted("DeleteMarker", "a", 5) + entry.formatted("Version", "a", 4)
                                + "</ListVersionsResult>"),
                response(
                        200,
                        "<ListVersionsResult><IsTruncated>false</IsTruncated>" + entry.formatted("Version", "a", 2)
                                + entry.formatted("Version", "a", 1) + entry.formatted("DeleteMarker", "pruned", 2)
                                + entry.formatted("Version", "pruned", 1) + "</ListVersionsResult>"),
                response(200, "x"));
        S3Settings settings =
                S3Settings.of(Configuration.load(config, Map.of(), home.resolve("none")), home, variables);
        try (BackupTarget target =
                BackupTargets.open("s3://bucket/p", settings.withVersionsAt(Instant.parse("2027-01-03T00:00:00Z")))) {
            assertThat(target.list(""))
                    .extracting(BackupTarget.StoredObject::name)
                    .containsExactly("a");
            assertThat(target.find("pruned")).isEmpty();
            assertThat(target.find("a")).isPresent();
        }
        assertThat(server.received().get(1).line()).contains("version-id-marker=v4");
        assertThat(server.received().get(2).line()).isEqualTo("GET /bucket/p/a?versionId=v2");
    }

    @Test
    void listsNoVersionsBeforeTheStartOfAListing() throws IOException {
        server.respond(versionPage(false, version("Version", "s/b", 1)), response(200, "x"));
        try (BackupTarget target = openAtThirdDay()) {
            assertThat(target.list("s/", "s/a", 9)).hasSize(1);
            assertThat(target.list("s/", "s/b", 9)).isEmpty();
            assertThat(target.find("s/b")).isPresent();
            assertThat(server.received().get(0).line()).contains("key-marker=p%2Fs%2Fa");

            server.respond(versionPage(false, version("Version", "s/a", 1) + version("Version", "s/b", 1)));
            assertThat(target.list("s/")).hasSize(2);
        }
    }

    @Test
    void aDeletedKeyStaysDeletedIfItsVersionsSpanPages() throws IOException {
        server.respond(
                versionPage(true, version("DeleteMarker", "a", 2)),
                versionPage(true, ""),
                versionPage(true, version("Version", "a", 1) + version("DeleteMarker", "b", 2)),
                versionPage(false, version("Version", "b", 1) + version("Version", "c", 1)));
        try (BackupTarget target = openAtThirdDay()) {
            assertThat(target.list(""))
                    .extracting(BackupTarget.StoredObject::name)
                    .containsExactly("c");
        }
    }

    @Test
    @Hunt
    void readsVersionsPastAMillionDeletedKeys() throws IOException {
        for (int page = 0; page <= BackupTarget.LISTED_MAX / 1_000; page++) {
            int first = page * 1_000;
            server.respond(exchange -> versionPage(
                            true,
                            IntStream.range(first, first + 1_000)
                                    .mapToObj(key -> version("DeleteMarker", "a" + key, 2))
                                    .collect(Collectors.joining()))
                    .handle(exchange));
        }
        server.respond(versionPage(false, version("Version", "b", 1)));
        try (BackupTarget target = openAtThirdDay()) {
            assertThat(target.list("")).hasSize(1);
        }
    }

    private BackupTarget openAtThirdDay() {
        variables.put("HOME", home.toString());
        S3Settings settings =
                S3Settings.of(Configuration.load(config, Map.of(), home.resolve("none")), home, variables);
        return BackupTargets.open("s3://bucket/p", settings.withVersionsAt(Instant.parse("2027-01-03T00:00:00Z")));
    }

    private static String version(String kind, String name, int day) {
        return "<" + kind + "><Key>p/" + name + "</Key><VersionId>v" + day
                + "</VersionId><Size>1</Size><LastModified>2027-01-0" + day + "T00:00:00Z</LastModified></" + kind
                + ">";
    }

    private static HttpHandler versionPage(boolean truncated, String entries) {
        return response(
                200,
                "<ListVersionsResult><IsTruncated>" + truncated + "</IsTruncated><NextKeyMarker>" + UUID.randomUUID()
                        + "</NextKeyMarker>" + entries + "</ListVersionsResult>");
    }

    @Test
    void rejectsAListingThatIsNoneOrNeverEnds() {
        server.respond(response(200, "<html><body>Console</body></html>"));
        assertThat(failureOfList()).hasMessageContaining("not an S3 listing");

        HttpHandler same = response(
                200,
                "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>"
                        + "</ListBucketResult>");
        server.respond(same, same);
        assertThat(failureOfList()).hasMessageContaining("no next page");
    }

    @ParameterizedTest
    @CsvSource({
        "507, XMinioStorageFull, NO_SPACE, free some space",
        "403, QuotaExceeded, NO_SPACE, raise the bucket's quota",
        "301, PermanentRedirect, USAGE, --s3-region to eu-north-1",
        "403, RequestTimeTooSkewed, TOKEN, clock",
        "403, AccessDenied, TOKEN, permissions",
        "400, IllegalLocationConstraintException, USAGE, --s3-region to eu-north-1",
        "400, InvalidRegion, USAGE, --s3-region",
        "500, InternalError, UNREACHABLE, health"
    })
    void explainsErrorsWithoutTheSecretsThatTheyRepeat(int status, String code, ErrorKind exitCode, String hint) {
        variables.put("AWS_SESSION_TOKEN", "session-token");
        HttpHandler error =
                error(status, code, "FROMVARIABLE " + SECRET + " session-token", "x-amz-bucket-region", "eu-north-1");
        server.respond(error, error, error);

        Throwable failure = failureOfList();

        assertThat(ErrorTranslator.kind(failure)).isEqualTo(exitCode);
        StringWriter stack = new StringWriter();
        failure.printStackTrace(new PrintWriter(stack));
        assertThat(stack.toString()).contains(code, hint).doesNotContain("FROMVARIABLE", SECRET, "session-token");
    }

    @Test
    void takesCredentialsAndTheRegionFromTheUsualPlaces() throws IOException {
        Path aws = Files.createDirectory(home.resolve(".aws"));
        Files.writeString(aws.resolve("credentials"), profile("default", "FROMHOME") + profile("other", "FROMOTHER"));
        Files.writeString(aws.resolve("config"), """
                [profile other]
                region = eu-west-3
                [profile tool]
                credential_process = echo '{"Version": 1, "AccessKeyId": "FROMTOOL", "SecretAccessKey": "s"}'
                """);
        assertThat(authorization()).contains("FROMVARIABLE/", "/us-east-1/");

        variables.clear();
        assertThat(authorization()).contains("FROMHOME/");
        variables.put("AWS_PROFILE", "other");
        assertThat(authorization()).contains("FROMOTHER/", "/eu-west-3/");
        variables.put("AWS_REGION", "eu-west-1");
        config.put(SettingKey.BACKUP_S3_PROFILE, "tool");
        assertThat(authorization()).contains("FROMTOOL/", "/eu-west-1/");
    }

    @Test
    void aConfiguredFileOverridesTheVariablesAndIsReadAgainAfterAChange() throws IOException {
        Path file = home.resolve("keys");
        config.put(SettingKey.BACKUP_S3_CREDENTIALS_FILE, "keys");
        server.respond(LISTING, LISTING);
        try (BackupTarget target = open()) {
            assertThatThrownBy(() -> target.list("")).hasMessageContaining(file + " does not exist");
            Files.writeString(file, "aws_secret_access_key = " + SECRET + "\n");
            assertThatThrownBy(() -> target.list(""))
                    .message()
                    .contains(file + ", line 1")
                    .doesNotContain(SECRET);

            Files.writeString(file, profile("default", "FIRST").replace("\n", "\r\n"), StandardCharsets.UTF_16);
            assertThat(target.list("")).isEmpty();
            assertThat(server.lastHeader("Authorization")).contains("FIRST/");
            Files.writeString(file, "# caf\u00e9\n" + profile("default", "ROTATED"), StandardCharsets.ISO_8859_1);
            assertThat(target.list("")).isEmpty();
            assertThat(server.lastHeader("Authorization")).contains("ROTATED/");
        }
    }

    @Test
    void sendsNothingWithoutCredentials() {
        variables.clear();

        Throwable failure = failureOfList();

        assertThat(failure).hasMessageContaining("there are no S3 credentials");
        assertThat(ErrorTranslator.kind(failure)).isEqualTo(ErrorKind.TOKEN);
        assertThat(server.received()).isEmpty();
    }

    private static String profile(String name, String id) {
        return "[" + name + "]\naws_access_key_id = " + id + "\naws_secret_access_key = " + SECRET + "\n";
    }

    /** The scripted server is the proxy, so the endpoint's name is never looked up. */
    @Test
    void usesAProxyWithAPasswordAndEitherAddressingStyle() throws IOException {
        config.put(SettingKey.BACKUP_S3_ENDPOINT, "http://localhost:" + server.port());
        config.put(SettingKey.BACKUP_S3_PROXY, "http://alice:p%40ss%3Aword@127.0.0.1:" + server.port());
        HttpHandler challenge = response(407, "", "Proxy-Authenticate", "Basic realm=\"proxy\"");
        server.respond(challenge);
        var unused = authorization();
        assertThat(server.received().get(1).line()).startsWith("GET http://localhost:" + server.port() + "/bucket?");
        assertThat(server.lastHeader("Proxy-Authorization"))
                .isEqualTo("Basic "
                        + Base64.getEncoder().encodeToString("alice:p@ss:word".getBytes(StandardCharsets.UTF_8)));

        config.put(SettingKey.BACKUP_S3_PATH_STYLE, "false");
        unused = authorization();
        assertThat(server.lastHeader("Host")).isEqualTo("bucket.localhost:" + server.port());

        server.respond(challenge, challenge);
        assertThat(failureOfList())
                .message()
                .contains("407", "through the proxy")
                .doesNotContain("alice", "ss:word", "%40");
    }

    @Test
    void trustsAPrivateCaOnlyIfItIsGivenAndTheNameMatches() throws Exception {
        Credentials identity = SelfSignedCertificate.create(List.of("127.0.0.1"), Instant.now(), Duration.ofDays(1));
        Path ca = Files.writeString(home.resolve("ca.pem"), "# the server\n" + Pem.of(identity.chain()));
        try (FaultyRelay tls = new FaultyRelay(server.port(), tlsSocket(identity))) {
            config.put(SettingKey.BACKUP_S3_ENDPOINT, "127.0.0.1:" + tls.port());
            assertThat(failureOfList()).hasMessageContaining("is not trusted").hasMessageContaining("--s3-ca-file");

            variables.put("AWS_CA_BUNDLE", ca.toString());
            assertThat(authorization()).contains("FROMVARIABLE/");

            config.put(SettingKey.BACKUP_S3_ENDPOINT, "https://localhost:" + tls.port());
            assertThat(ErrorTranslator.kind(failureOfList())).isEqualTo(ErrorKind.IDENTITY);

            config.put(
                    SettingKey.BACKUP_S3_CA_FILE,
                    Files.writeString(home.resolve("empty"), "").toString());
            assertThat(failureOfList()).hasMessageContaining("contains no valid PEM certificate");
            assertThat(server.received()).hasSize(1);
        }
    }

    @Test
    void trustsPublicCasByDefault() {
        for (TrustManager trust : List.of(S3Trust.system(), S3Trust.runtime())) {
            assertThat(((X509TrustManager) trust).getAcceptedIssuers())
                    .anyMatch(ca -> ca.getSubjectX500Principal().getName().contains("Amazon Root CA 1"));
        }
    }

    private static ServerSocket tlsSocket(Credentials identity) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "server", identity.key(), new char[0], identity.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context.getServerSocketFactory().createServerSocket();
    }
}
