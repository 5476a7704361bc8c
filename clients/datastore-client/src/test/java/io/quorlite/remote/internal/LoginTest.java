package io.quorlite.remote.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.remote.internal.wire.GrpcStatus;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the login messages against hard-coded protobuf encodings of etcd's messages. */
class LoginTest {
    private static String sent(String name, String password) {
        return HexFormat.of().formatHex(new Login(name, password).encode());
    }

    private static Login.Outcome outcome(String answer) {
        return Login.decode(HexFormat.of().parseHex(answer));
    }

    @Test
    void encodesNameAndPasswordAsFieldsOneAndTwo() {
        assertThat(sent("root", "pä")).isEqualTo("0a04" + "726f6f74" + "1203" + "70c3a4");
        assertThat(sent("", "x".repeat(300))).isEqualTo("0a00" + "12ac02" + "78".repeat(300));
    }

    @ParameterizedTest
    @CsvSource({
        "'', ''",
        "1203612e62, a.b",
        "0a0608011002180312036162" + "63, abc", // after a header
        "1203612e6218ffffffffffffffffff01" + "210102030405060708" + "2d01020304"
                + "3a0141, a.b" // unknown fields of each wire type
    })
    void findsTokenAmongOtherFields(String answer, String token) {
        assertThat(outcome(answer).token()).isEqualTo(token);
    }

    @ParameterizedTest
    @ValueSource(strings = {"12", "1205" + "61", "12ffffffff0f" + "61", "13", "2101"})
    void rejectsMalformedResponse(String answer) {
        assertThat(outcome(answer).status())
                .isEqualTo(new GrpcStatus(GrpcStatus.Code.INTERNAL, "cannot parse the Authenticate response"));
    }
}
