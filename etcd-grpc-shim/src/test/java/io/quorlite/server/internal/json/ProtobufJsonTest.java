package io.quorlite.server.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import io.quorlite.etcd.proto.election.CampaignRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ProtobufJsonTest {
    private static final JsonFormat.Printer LIBRARY =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    /** Test characters, excluding those that protobuf's JsonFormat escapes differently from other JSON writers. */
    private static final String LETTERS = "abc \"\\/\u00e4\u20ac\ud83d\ude00\n\t\u0001";

    private static final int NESTING_MAX = 4;

    private final Random random = new Random(20);

    /** Generates ten random instances of every message type in etcd's schema. */
    @Test
    void outputMatchesProtobufJsonFormat() throws IOException {
        List<Descriptor> types =
                new ArrayList<>(RangeRequest.getDescriptor().getFile().getMessageTypes());
        types.addAll(CampaignRequest.getDescriptor().getFile().getMessageTypes());
        for (Descriptor type : types) {
            for (int i = 0; i < 10; i++) {
                DynamicMessage message = message(type, 0);

                assertThat(json(message)).as(type.getFullName()).isEqualTo(LIBRARY.print(message));
            }
        }
    }

    @Test
    void encodesLongValuesAcrossBufferBoundaries() throws IOException {
        for (int length : new int[] {3_071, 3_072, 3_073, 100_000}) {
            byte[] value = new byte[length];
            random.nextBytes(value);
            RangeResponse.Builder list = RangeResponse.newBuilder().setCount(3);
            for (int i = 0; i < 3; i++) {
                list.addKvsBuilder().setValue(ByteString.copyFrom(value));
            }
            assertThat(json(DynamicMessage.newBuilder(list.build()).build())).isEqualTo(LIBRARY.print(list));
        }
    }

    @Test
    void doesNotEscapeHtmlAndSkipsUnknownFields() throws IOException {
        StatusResponse status = StatusResponse.newBuilder()
                .setVersion("<3> & 'more'")
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                99,
                                UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                        .build())
                .build();

        assertThat(json(DynamicMessage.newBuilder(status).build())).isEqualTo("{\"version\":\"<3> & 'more'\"}");
    }

    private static String json(DynamicMessage message) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        ProtobufJson.write(
                message.getDescriptorForType(), new ByteArrayInputStream(message.toByteArray()), "", "", text);
        return text.toString(StandardCharsets.UTF_8);
    }

    private DynamicMessage message(Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            boolean deep = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth == NESTING_MAX;
            if (deep || random.nextInt(3) == 0) {
                continue;
            }
            if (field.isRepeated()) {
                for (int i = random.nextInt(3); i > 0; i--) {
                    message.addRepeatedField(field, value(field, depth));
                }
            } else {
                message.setField(field, value(field, depth));
            }
        }
        return message.build();
    }

    private Object value(FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case INT -> random.nextInt();
            case LONG -> random.nextLong() >> random.nextInt(64);
            case BOOLEAN -> random.nextBoolean();
            case STRING -> text();
            case BYTE_STRING -> ByteString.copyFromUtf8(text());
            case ENUM -> enumValue(field.getEnumType());
            case MESSAGE -> message(field.getMessageType(), depth + 1);
            case FLOAT, DOUBLE -> throw new AssertionError(field);
        };
    }

    private Object enumValue(EnumDescriptor type) {
        return type.findValueByNumberCreatingIfUnknown(random.nextInt(5));
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(8); i > 0; i--) {
            text.appendCodePoint(LETTERS.codePointAt(LETTERS.offsetByCodePoints(0, random.nextInt(11))));
        }
        return text.toString();
    }
}
