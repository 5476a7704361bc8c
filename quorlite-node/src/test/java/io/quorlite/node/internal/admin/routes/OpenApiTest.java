package io.quorlite.node.internal.admin.routes;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.BackupFacts;
import io.quorlite.datastore.internal.RestorePlan;
import io.quorlite.datastore.internal.RestoreProgress;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.CreateTokenRequest;
import io.quorlite.node.internal.admin.api.EventsCleanupRequest;
import io.quorlite.node.internal.admin.api.EventsStep;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.SettingList;
import io.quorlite.node.internal.admin.api.StopCheck;
import io.quorlite.node.internal.admin.api.TokenList;
import io.quorlite.node.internal.admin.api.TokenReply;
import io.quorlite.node.internal.cluster.join.JoinGrant;
import io.quorlite.node.internal.cluster.join.JoinRequest;
import io.quorlite.node.internal.data.backup.continuous.RestoreDrill;
import io.quorlite.node.internal.observe.activity.Activity;
import io.quorlite.node.internal.observe.activity.ClusterUsage;
import io.quorlite.node.internal.runtime.NodeRoutes;
import io.quorlite.node.internal.support.http.ErrorReply;
import io.quorlite.node.internal.support.http.Inlined;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Compares {@code docs/reference/admin-api.yaml} with a node's routing table and with the records that the API
 * serializes.
 */
@Timeout(120)
class OpenApiTest {
    private static final Path FILE = Path.of("../docs/reference/admin-api.yaml");
    private static final String SCHEMAS = "#/components/schemas/";

    /** The request bodies by schema name. */
    private static final Map<String, Class<?>> REQUESTS = Map.ofEntries(
            entry("BackupFacts", BackupFacts.class),
            entry("BackupScheduleRequest", BackupScheduleRoute.Change.class),
            entry("DefragRequest", DefragRoute.DefragRequest.class),
            entry("EventsCleanupRequest", EventsCleanupRequest.class),
            entry("IssueRequest", IssueRoute.IssueRequest.class),
            entry("JoinRequest", JoinRequest.class),
            entry("LeaderDomain", MemberOperations.LeaderDomain.class),
            entry("LeaderRequest", MemberOperations.MoveLeaderRequest.class),
            entry("ShareSettingsRequest", ContinuousBackupRoutes.ShareRequest.class),
            entry("QuotaRequest", QuotaRoutes.QuotaRequest.class),
            entry("RoleRequest", MemberOperations.RoleRequest.class),
            entry("RotationRequest", CertificateOperations.RotationRequest.class),
            entry("SqlTokenRequest", SqlTokenRoutes.SqlTokenRequest.class),
            entry("TokenRequest", CreateTokenRequest.class),
            entry("WeightRequest", MemberOperations.WeightRequest.class));

    /** The responses by schema name. Nested records are found through their parents; maps are not checked. */
    private static final Map<String, Class<?>> RESPONSES = Map.ofEntries(
            entry("Activity", Activity.class),
            entry("BackupSchedule", BackupScheduleRoute.Schedule.class),
            entry("Certificates", CertificateOperations.CertificatesStatus.class),
            entry("ClusterStatus", ClusterStatus.class),
            entry("ClusterUsage", ClusterUsage.class),
            entry("DatabaseList", DatabaseRoutes.Names.class),
            entry("DefragResult", DefragRoute.DefragResult.class),
            entry("DrillProof", RestoreDrill.Proof.class),
            entry("Error", ErrorReply.class),
            entry("EventsCleanupResult", EventsStep.class),
            entry("JoinGrant", JoinGrant.class),
            entry("KeyEvents", KeyRoutes.EventPage.class),
            entry("KeyForms", KeyRoutes.Forms.class),
            entry("KeyList", KeyRoutes.Page.class),
            entry("KeyValue", KeyRoutes.Value.class),
            entry("NewCertificate", IssueRoute.IssueReply.class),
            entry("NewToken", TokenReply.class),
            entry("NodeStatus", NodeStatus.class),
            entry("QuotaList", QuotaRoutes.QuotaList.class),
            entry("RestorePlan", RestorePlan.class),
            entry("RestoreProgress", RestoreProgress.class),
            entry("RestoreResult", RestoreRoute.Restored.class),
            entry("SettingChange", RunningConfiguration.Change.class),
            entry("SqlToken", SqlTokenRoutes.SqlTokenView.class),
            entry("SqlTokenList", SqlTokenRoutes.SqlTokenList.class),
            entry("Compaction", AdminRoutes.Compaction.class),
            entry("LeaderResult", MemberOperations.LeaderResult.class),
            entry("MemberList", AdminRoutes.MemberList.class),
            entry("MemberResult", MemberOperations.MemberResult.class),
            entry("Renewal", CertificateOperations.Renewal.class),
            entry("Revocation", CertificateOperations.Revocation.class),
            entry("Settings", SettingList.class),
            entry("TokenList", TokenList.class),
            entry("StopCheck", StopCheck.class),
            entry("UpgradeResult", UpgradeRoute.Finalized.class));

    private Map<?, ?> document;

    @BeforeEach
    void load() throws IOException {
        document = map(new Load(LoadSettings.builder().build()).loadFromString(Files.readString(FILE)));
    }

    @Test
    @Full
    void describesExactlyTheRoutesOfANodeWithTheirPermissions(@TempDir Path folder) throws Exception {
        List<String> served = NodeRoutes.of(folder).all().stream()
                .map(route -> describe(route.method(), String.join("/", route.pattern()), accessOf(route.group())))
                .toList();

        List<String> described = new ArrayList<>();
        for (Map.Entry<?, ?> path : map(document.get("paths")).entrySet()) {
            for (Map.Entry<?, ?> operation : map(path.getValue()).entrySet()) {
                Object access = map(operation.getValue()).get("x-access");
                described.add(describe(operation.getKey(), path.getKey(), access));
            }
        }

        assertThat(described).containsExactlyInAnyOrderElementsOf(served);
    }

    @Test
    void allReferencesResolve() {
        List<String> references = new ArrayList<>();
        collectReferences(document, references);

        assertThat(references).isNotEmpty();
        references.forEach(this::resolve);
    }

    @Test
    void requestSchemasMatchTheirRecords() {
        REQUESTS.forEach((name, type) -> assertRecord(resolve(SCHEMAS + name), type, true));
    }

    @Test
    void responseSchemasMatchTheirRecords() {
        RESPONSES.forEach((name, type) -> assertRecord(resolve(SCHEMAS + name), type, false));
    }

    private void assertRecord(Map<?, ?> schema, Class<?> type, boolean request) {
        Map<?, ?> properties = map(schema.get("properties"));
        List<RecordComponent> components = wireFields(type).toList();
        assertThat(properties.keySet().stream().map(String::valueOf).toList())
                .as("properties of %s", type.getName())
                .containsExactlyInAnyOrderElementsOf(
                        components.stream().map(RecordComponent::getName).toList());

        for (RecordComponent component : components) {
            String name = type.getName() + "." + component.getName();
            assertType(map(properties.get(component.getName())), component.getGenericType(), request, name);
            if (!request) { // for a request, the handler decides which fields are required
                List<?> required = (List<?>) requireNonNull(schema.get("required"));
                assertThat(required.contains(component.getName()))
                        .as("whether %s is required", name)
                        .isEqualTo(!component.getAnnotatedType().isAnnotationPresent(Nullable.class));
            }
        }
    }

    private static Stream<RecordComponent> wireFields(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .flatMap(component -> Inlined.class.isAssignableFrom(component.getType())
                        ? wireFields(component.getType())
                        : Stream.of(component));
    }

    private void assertType(Map<?, ?> property, Type type, boolean request, String name) {
        Map<?, ?> schema = property.get("$ref") instanceof String reference ? resolve(reference) : property;
        if (type.equals(long.class) || type.equals(Long.class)) {
            assertThat(property.get("$ref")).as(name).isEqualTo(SCHEMAS + (request ? "Int64Input" : "Int64"));
        } else if (type instanceof ParameterizedType generic) {
            boolean list = generic.getRawType().equals(List.class);
            assertThat(schema.get("type")).as(name).isEqualTo(list ? "array" : "object");
            Map<?, ?> element = map(schema.get(list ? "items" : "additionalProperties"));
            assertType(element, generic.getActualTypeArguments()[list ? 0 : 1], request, name);
        } else if (type instanceof Class<?> nested && nested.isRecord()) {
            assertRecord(schema, nested, request);
        } else {
            assertThat(schema.get("type")).as(name).isEqualTo(jsonType((Class<?>) type));
        }
    }

    private static String jsonType(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "boolean", "Boolean" -> "boolean";
            case "int", "Integer" -> "integer";
            case "double", "Double" -> "number";
            case "String" -> "string";
            default -> type.isEnum() ? "string" : "the JSON type of " + type.getName();
        };
    }

    private static String accessOf(OperationGroup group) {
        return switch (group) {
            case HEALTH, JOIN -> "anyone";
            case EXPORT_CA -> "admin";
            default -> group.name();
        };
    }

    private static String describe(@Nullable Object method, @Nullable Object path, @Nullable Object access) {
        return String.valueOf(method).toUpperCase(Locale.ROOT) + " " + path + " "
                + String.valueOf(access).toLowerCase(Locale.ROOT);
    }

    private static void collectReferences(@Nullable Object node, List<String> references) {
        if (node instanceof Map<?, ?> object) {
            if (object.get("$ref") instanceof String reference) {
                references.add(reference);
            }
            object.values().forEach(value -> collectReferences(value, references));
        } else if (node instanceof List<?> array) {
            array.forEach(value -> collectReferences(value, references));
        }
    }

    private Map<?, ?> resolve(String reference) {
        assertThat(reference).startsWith("#/");
        Map<?, ?> node = document;
        for (String name : reference.substring(2).split("/", -1)) {
            assertThat(node.get(name)).as("target of %s", reference).isNotNull();
            node = map(node.get(name));
        }
        return node;
    }

    private static Map<?, ?> map(@Nullable Object node) {
        return (Map<?, ?>) requireNonNull(node);
    }
}
