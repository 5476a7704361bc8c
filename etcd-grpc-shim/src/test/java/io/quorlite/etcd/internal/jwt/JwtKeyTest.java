package io.quorlite.etcd.internal.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.TestKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@JdkSensitive
class JwtKeyTest {
    private static final KeyPair RSA = TestKeys.of("RSA");
    private static final KeyPair P256 = ecPair("secp256r1");
    private static final KeyPair P384 = ecPair("secp384r1");
    private static final KeyPair P521 = ecPair("secp521r1");

    private static KeyPair ecPair(String curve) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(curve));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static KeyPair keys(String method) {
        return switch (method) {
            case "ES256" -> P256;
            case "ES384" -> P384;
            case "ES512" -> P521;
            default -> RSA;
        };
    }

    /** Returns the key in PEM form, as {@code openssl genpkey} writes it. */
    private static byte[] pem(String type, Key key) {
        return pem(type, key.getEncoded());
    }

    private static byte[] pem(String type, byte[] content) {
        return text("-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder().encodeToString(content)
                + "\n-----END " + type + "-----\n");
    }

    /** Returns the key in the traditional PEM form that {@code openssl genrsa} and {@code openssl ecparam} write. */
    private static byte[] formerPem(PrivateKey key) throws IOException {
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(key.getEncoded());
        return key instanceof ECPrivateKey point
                ? pem(
                        "EC PRIVATE KEY",
                        new org.bouncycastle.asn1.sec.ECPrivateKey(
                                        point.getParams().getOrder().bitLength(),
                                        point.getS(),
                                        info.getPrivateKeyAlgorithm().getParameters())
                                .getEncoded())
                : pem("RSA PRIVATE KEY", info.getPrivateKey().getOctets());
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static JsonObject claims(String user) {
        JsonObject claims = new JsonObject();
        claims.addProperty("username", user);
        return claims;
    }

    @Test
    void signsAndVerifiesWithEd25519() throws GeneralSecurityException {
        KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        KeyPair other = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();

        String token =
                JwtKey.of("EdDSA", pem("PRIVATE KEY", keys.getPrivate()), null).sign(claims("a"));

        assertThat(JwtKey.of("EdDSA", null, pem("PUBLIC KEY", keys.getPublic())).verify(token))
                .contains(claims("a"));
        assertThat(JwtKey.of("EdDSA", null, pem("PUBLIC KEY", other.getPublic()))
                        .verify(token))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"})
    void publicKeyVerifiesTokensSignedWithPrivateKey(String method) throws IOException {
        KeyPair keys = keys(method);
        JwtKey both = JwtKey.of(method, pem("PRIVATE KEY", keys.getPrivate()), pem("PUBLIC KEY", keys.getPublic()));
        JwtKey own = JwtKey.of(method, formerPem(keys.getPrivate()), null);
        JwtKey open = JwtKey.of(method, null, pem("PUBLIC KEY", keys.getPublic()));

        String token = own.sign(claims("änne"));

        assertThat(both.verify(token)).contains(claims("änne"));
        assertThat(own.verify(token)).contains(claims("änne"));
        assertThat(open.verify(token)).contains(claims("änne"));
        assertThat(open.canSign()).isFalse();
        assertThatThrownBy(() -> open.sign(claims("a"))).isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"HS256", "HS384", "HS512"})
    void hmacVerifiesOnlyWithSameSecret(String method) {
        JwtKey key = JwtKey.of(method, text("any bytes\n"), null);
        assertThat(key.verify(key.sign(claims("a")))).contains(claims("a"));
        assertThat(JwtKey.of(method, text("any bytes"), null).verify(key.sign(claims("a"))))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"256, 1", "256, 64", "256, 65", "384, 1", "384, 65", "512, 1", "512, 63", "512, 129"})
    void hmacSignsWithASecretOfAnyLengthAsGiven(int bits, int length) throws GeneralSecurityException {
        byte[] secret = text("s".repeat(length));
        Mac mac = Mac.getInstance("HmacSHA" + bits);
        mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));

        String token = JwtKey.of("HS" + bits, secret, null).sign(claims("a"));

        int dot = token.lastIndexOf('.');
        assertThat(Base64.getUrlDecoder().decode(token.substring(dot + 1)))
                .isEqualTo(mac.doFinal(text(token.substring(0, dot))));
    }

    @Test
    void rejectsATokenWithAnUnknownCriticalHeader() throws JOSEException {
        byte[] secret = text("s".repeat(64));
        JwtKey key = JwtKey.of("HS256", secret, null);
        JWSHeader.Builder header = new JWSHeader.Builder(JWSAlgorithm.HS256).customParam("extension", true);
        JWSObject optional = new JWSObject(header.build(), new Payload("{}"));
        JWSObject critical =
                new JWSObject(header.criticalParams(Set.of("extension")).build(), new Payload("{}"));
        optional.sign(new MACSigner(secret));
        critical.sign(new MACSigner(secret));

        assertThat(key.verify(optional.serialize())).isPresent();
        assertThat(key.verify(critical.serialize())).isEmpty();
    }

    @Test
    void acceptsAShortRsaKeyAsEtcdDoes() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1024);
        JwtKey key = JwtKey.of(
                "RS256", pem("PRIVATE KEY", generator.generateKeyPair().getPrivate()), null);

        assertThat(key.verify(key.sign(claims("a")))).contains(claims("a"));
    }

    /** Uses the example from RFC 7515, appendix A.1. */
    @Test
    void verifiesRfc7515ExampleToken() {
        byte[] secret = Base64.getUrlDecoder()
                .decode("AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow");
        String token = "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9"
                + ".eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ"
                + ".dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
        assertThat(JwtKey.of("HS256", secret, null)
                        .verify(token)
                        .orElseThrow()
                        .get("iss")
                        .getAsString())
                .isEqualTo("joe");
    }

    @Test
    void rejectsTamperedMalformedAndWrongAlgorithmTokens() {
        JwtKey key = JwtKey.of("RS256", pem("PRIVATE KEY", RSA.getPrivate()), null);
        String[] parts = key.sign(claims("a")).split("\\.");
        String[] other = key.sign(claims("root")).split("\\.");
        byte[] open = pem("PUBLIC KEY", RSA.getPublic());

        assertThat(key.verify(parts[0] + "." + other[1] + "." + parts[2])).isEmpty();
        assertThat(key.verify(parts[0] + "." + parts[1] + ".")).isEmpty();
        assertThat(key.verify(parts[0] + "." + parts[1])).isEmpty();
        assertThat(key.verify(String.join(".", parts) + ".a")).isEmpty();
        assertThat(key.verify("")).isEmpty();
        assertThat(key.verify("ä.ö.ü")).isEmpty();
        assertThat(key.verify(JwtKey.of("PS256", pem("PRIVATE KEY", RSA.getPrivate()), null)
                        .sign(claims("a"))))
                .isEmpty();
        assertThat(key.verify(JwtKey.of("HS256", open, null).sign(claims("a"))))
                .as("the public key taken for a secret")
                .isEmpty();
        String none = Base64.getUrlEncoder().withoutPadding().encodeToString(text("{\"alg\":\"none\"}"));
        assertThat(key.verify(none + "." + parts[1] + ".")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            none  | rsa | "" | "unknown JWT signing method 'none'"
            ""    | rsa | "" | "unknown JWT signing method ''"
            HS256 | ""  | "" | HS256 needs a private key: a non-empty shared secret of any bytes
            RS256 | ""  | "" | RS256 needs a private key to sign tokens, or a public key to only verify them
            RS256 | p256 | "" | contains no readable, unencrypted private RSA key
            ES256 | rsa | "" | contains no readable, unencrypted private EC key
            ES256 | p384 | "" | ES256 needs a key on the curve P-256
            ES512 | p256 | "" | ES512 needs a key on the curve P-521
            ES256 | p256 | rsa | contains no readable, unencrypted public EC key
            ES256 | p256 | other | the public key does not match the private key
            ES256 | text | "" | contains no readable, unencrypted private EC key
            """)
    void reportsMismatchedKeysAndAlgorithms(String method, String own, String open, String message) {
        assertThatThrownBy(() -> JwtKey.of(method, named(own, true), named(open, false)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    private static byte @Nullable [] named(String name, boolean own) {
        KeyPair keys = switch (name) {
            case "rsa" -> RSA;
            case "p256" -> P256;
            case "p384" -> P384;
            case "other" -> ecPair("secp256r1");
            default -> null;
        };
        if (keys == null) {
            return name.isEmpty() ? null : text(name);
        }
        return own ? pem("PRIVATE KEY", keys.getPrivate()) : pem("PUBLIC KEY", keys.getPublic());
    }
}
