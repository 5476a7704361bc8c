package io.quorlite.testing;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Key pairs for tests. Thread-safe. */
public final class TestKeys {
    private static final Map<String, KeyPair> rsaPairs = new ConcurrentHashMap<>();

    private TestKeys() {}

    /**
     * Returns a key pair of an algorithm such as {@code EC} or {@code RSA}. All tests of a JVM share one pair of each
     * RSA algorithm, because the search for primes is slow without C2. Any other pair is new.
     */
    public static KeyPair of(String algorithm) {
        return algorithm.startsWith("RSA")
                ? rsaPairs.computeIfAbsent(algorithm, TestKeys::generate)
                : generate(algorithm);
    }

    private static KeyPair generate(String algorithm) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            if (algorithm.startsWith("RSA")) { // the default sizes are larger on newer JDKs
                generator.initialize(2048);
            } else if (algorithm.equals("EC")) {
                generator.initialize(256);
            }
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("this JDK cannot generate keys of the algorithm " + algorithm, e);
        }
    }
}
