package io.quorlite.etcd.internal.jwt;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A key and algorithm for signing and verifying JSON Web Tokens. Immutable and thread-safe. */
public final class JwtKey {
    private final JwtAlgorithm method;
    private final @Nullable Key signing;
    private final Key verifying;
    private final String header;

    private JwtKey(JwtAlgorithm method, @Nullable Key signing, Key verifying) {
        this.method = method;
        this.signing = signing;
        this.verifying = verifying;
        JsonObject header = new JsonObject();
        header.addProperty("alg", method.name());
        header.addProperty("typ", "JWT");
        this.header = encode(header);
    }

    /**
     * Creates a JWT key.
     *
     * @param method the RFC 7518 algorithm name: HS, RS, PS or ES with 256, 384 or 512
     * @param privateKey the signing key: a PEM private key, or any secret bytes for HS; null for a key that only verifies
     *     tokens
     * @param publicKey the PEM public key or certificate; null to derive it from the private key
     * @throws IllegalArgumentException if the algorithm and keys do not match; the message is suitable for users
     */
    public static JwtKey of(String method, byte @Nullable [] privateKey, byte @Nullable [] publicKey) {
        JwtAlgorithm known = JwtAlgorithm.of(method);
        JwtKey key = known.isSymmetric() ? shared(known, privateKey) : pair(known, privateKey, publicKey);
        if (key.canSign() && key.verify(key.sign(new JsonObject())).isEmpty()) {
            throw new IllegalArgumentException("the public key does not match the private key");
        }
        return key;
    }

    private static JwtKey shared(JwtAlgorithm method, byte @Nullable [] secret) {
        if (secret == null || secret.length == 0) {
            throw new IllegalArgumentException(
                    method.name() + " needs a private key: a non-empty shared secret of any bytes");
        }
        Key key = new SecretKeySpec(secret, method.name());
        return new JwtKey(method, key, key);
    }

    private static JwtKey pair(JwtAlgorithm method, byte @Nullable [] privateKey, byte @Nullable [] publicKey) {
        PemKeys keys = new PemKeys(method.keyAlgorithm());
        JwtKey key;
        if (privateKey != null) {
            key = new JwtKey(
                    method,
                    keys.privateKey(privateKey),
                    publicKey == null ? keys.publicKeyOf(privateKey) : keys.publicKey(publicKey));
        } else if (publicKey != null) {
            key = new JwtKey(method, null, keys.publicKey(publicKey));
        } else {
            throw new IllegalArgumentException(
                    method.name() + " needs a private key to sign tokens, or a public key to only verify them");
        }
        method.require(key.verifying);
        return key;
    }

    /** Returns whether this key can sign as well as verify. */
    public boolean canSign() {
        return signing != null;
    }

    /**
     * Returns a signed token with the given claims.
     *
     * @throws IllegalStateException if this key can only verify (see {@link #canSign})
     */
    public String sign(JsonObject claims) {
        if (signing == null) {
            throw new IllegalStateException("cannot sign a token with only a public key");
        }
        String signed = header + "." + encode(claims);
        try {
            return signed + "." + encode(method.sign(signing, ascii(signed)));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the key cannot sign: " + e.getMessage(), e);
        }
    }

    /** Returns the claims of a token that was signed with this key, or empty for any other string. */
    public Optional<JsonObject> verify(String token) {
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            return Optional.empty();
        }
        try {
            byte[] signed = ascii(parts[0] + "." + parts[1]);
            return method.verify(verifying, signed, decode(parts[2])) && hasExpectedAlgorithm(object(parts[0]))
                    ? Optional.of(object(parts[1]))
                    : Optional.empty();
        } catch (GeneralSecurityException | IllegalArgumentException | JsonParseException e) {
            return Optional.empty();
        }
    }

    private boolean hasExpectedAlgorithm(JsonObject header) {
        JsonElement named = header.get("alg");
        return named != null && named.isJsonPrimitive() && named.getAsString().equals(method.name());
    }

    private static JsonObject object(String part) {
        JsonElement read = JsonParser.parseString(new String(decode(part), StandardCharsets.UTF_8));
        if (read instanceof JsonObject object) {
            return object;
        }
        throw new IllegalArgumentException("the JWT header or payload is not a JSON object");
    }

    private static String encode(JsonObject object) {
        return encode(object.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] decode(String part) {
        return Base64.getUrlDecoder().decode(part);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
