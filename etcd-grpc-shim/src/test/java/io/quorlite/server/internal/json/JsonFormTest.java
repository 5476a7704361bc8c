package io.quorlite.server.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.server.internal.http.HttpReply;
import io.quorlite.testing.JdkSensitive;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@JdkSensitive
class JsonFormTest {
    private static final JsonForm RANGE = new JsonForm(KVGrpc.getRangeMethod());
    private static final JsonForm KEEP_ALIVE = new JsonForm(LeaseGrpc.getLeaseKeepAliveMethod());

    private static List<byte[]> requests(JsonForm form, String json) {
        return form.parseRequests(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)), memory -> {});
    }

    private static RangeRequest range(String json) throws InvalidProtocolBufferException {
        List<byte[]> messages = requests(RANGE, json);
        assertThat(messages).hasSize(1);
        return RangeRequest.parseFrom(messages.get(0));
    }

    @Test
    void acceptsSnakeCaseAndCamelCaseFieldNames() throws Exception {
        RangeRequest asked = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("foo"))
                .setRangeEnd(ByteString.copyFrom(new byte[] {(byte) 0xff, (byte) 0xef}))
                .setLimit(5)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .build();

        assertThat(range("{\"key\":\"Zm9v\",\"range_end\":\"_-8=\",\"limit\":\"5\",\"sort_order\":\"DESCEND\"}"))
                .isEqualTo(asked);
        assertThat(range(" {\"key\":\"Zm9v\",\"rangeEnd\":\"/+8\",\"limit\":5,\"sortOrder\":2,\"new\":{\"a\":[1]}}\n"))
                .isEqualTo(asked);
    }

    @Test
    void parsesEmptyBodyAsDefaultMessage() throws Exception {
        assertThat(range("")).isEqualTo(RangeRequest.getDefaultInstance());
        assertThat(range(" \r\n\t")).isEqualTo(RangeRequest.getDefaultInstance());
    }

    @Test
    void parsesSeveralMessagesOnlyForStreamingMethods() throws Exception {
        List<byte[]> messages = requests(KEEP_ALIVE, "{\"ID\":\"7\"}{\"ID\":8}\n{}");

        assertThat(messages).hasSize(3);
        assertThat(LeaseKeepAliveRequest.parseFrom(messages.get(1)).getID()).isEqualTo(8);
        assertThat(requests(RANGE, "{}{}")).hasSize(1);
    }

    @Test
    void rejectsTooManyValuesWithoutReadingTheRest() {
        JsonForm txn = new JsonForm(KVGrpc.getTxnMethod());
        String comparisons = "{\"compare\":[" + "{},".repeat(350_000) + "{}]}";
        ByteArrayInputStream body = new ByteArrayInputStream(comparisons.getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> txn.parseRequests(body, memory -> {}))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: the body has more than the limit of 100000 JSON values");
        assertThat(body.available()).isGreaterThan(comparisons.length() / 2);
    }

    @Test
    void acceptsTransactionOfTenThousandPuts() {
        String put = "{\"request_put\":{\"key\":\"Zm9v\",\"value\":\"Zm9v\",\"lease\":1}}";
        String puts = "{\"success\":[" + (put + ",").repeat(9_999) + put + "]}";

        assertThat(requests(new JsonForm(KVGrpc.getTxnMethod()), puts)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "junk             | Expect message object but got: \"junk\"",
                "[]               | Expect message object but got: []",
                "{\"key\":\"*\"}  | keys, values and other byte fields must be encoded in base64",
                "{\"limit\":1.5}  | Not an int64 value: 1.5",
                "{\"key\":\"Zm9v\"| End of input at line 1 column 14 path $.key"
            })
    void rejectsInvalidJsonWithClearError(String json, String reason) {
        assertThatThrownBy(() -> requests(RANGE, json))
                .hasMessage("INVALID_ARGUMENT: the request body is not a valid JSON RangeRequest: " + reason);
    }

    /** Expanding these numbers digit by digit would take minutes. */
    @ParameterizedTest
    @ValueSource(strings = {"1e536870000", "\"1e536870000\""})
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void rejectsHugeExponentsQuickly(String id) {
        assertThatThrownBy(() -> requests(new JsonForm(ClusterGrpc.getMemberRemoveMethod()), "{\"ID\":" + id + "}"))
                .hasMessageContaining("Out of range uint64 value: ");
    }

    /** Parsing a body with many small values needs a hundred times its size in memory. */
    @Test
    void reservesMemoryBeforeParsing() {
        byte[] body = ("{\"x\":[" + "[],".repeat(9_997) + "'\"',1]}").getBytes(StandardCharsets.UTF_8);
        IllegalStateException full = new IllegalStateException("full");
        AtomicLong asked = new AtomicLong();

        assertThatThrownBy(() -> RANGE.parseRequests(new ByteArrayInputStream(body), bytes -> {
                    asked.set(bytes);
                    throw full;
                }))
                .isSameAs(full);
        assertThat(asked).hasValue(10_001 * 256);
    }

    /** The nesting limit also applies inside unknown fields. */
    @Test
    void rejectsExcessiveNesting() {
        String deep = "{\"x\":" + "[".repeat(100_000) + "]".repeat(100_000) + "}";

        assertThatThrownBy(() -> requests(RANGE, deep))
                .hasMessageContaining("the request body is not a valid JSON RangeRequest: ");
    }

    /** Older gRPC gateways put the text in {@code error}; newer ones have only {@code message}. */
    @Test
    void errorBodyMatchesOldAndNewGrpcGateways() {
        Status status = Status.NOT_FOUND.withDescription("etcdserver: \"requested\" lease not found");

        assertThat(RANGE.errorReply(status))
                .isEqualTo(new HttpReply(
                        404,
                        "application/json",
                        "{\"error\":\"etcdserver: \\\"requested\\\" lease not found\",\"code\":5,"
                                + "\"message\":\"etcdserver: \\\"requested\\\" lease not found\"}",
                        false,
                        ""));
        assertThat(KEEP_ALIVE.errorReply(Status.UNAVAILABLE).body())
                .isEqualTo("{\"error\":{\"grpc_code\":14,\"http_code\":503,\"message\":\"\","
                        + "\"http_status\":\"Service Unavailable\",\"code\":14}}\n");
    }
}
