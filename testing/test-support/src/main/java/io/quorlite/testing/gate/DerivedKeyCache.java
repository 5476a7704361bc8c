package io.quorlite.testing.gate;

import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * A security provider that makes a test JVM derive each PBKDF2 key only once. The JDK still computes every distinct
 * key. Without C2, the key of an encrypted backup takes seconds, and a test needs that key again for every restart and
 * restore.
 */
public final class DerivedKeyCache extends Provider implements TestExecutionListener {
    private static final String ALGORITHM = "PBKDF2WithHmacSHA256";

    private record Inputs(String password, String salt, int iterations, int bits) {}

    private static final Map<Inputs, SecretKey> keys = new ConcurrentHashMap<>();

    public DerivedKeyCache() {
        super("DerivedKeyCache", "1", "Caches the results of " + ALGORITHM);
        putService(new Service(this, "SecretKeyFactory", ALGORITHM, Factory.class.getName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                return new Factory(SecretKeyFactory.getInstance(ALGORITHM, Security.getProvider("SunJCE")));
            }
        });
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        Security.insertProviderAt(this, 1); // does nothing if the provider is installed
    }

    private static final class Factory extends SecretKeyFactorySpi {
        private final SecretKeyFactory jdk;

        Factory(SecretKeyFactory jdk) {
            this.jdk = jdk;
        }

        @Override
        protected SecretKey engineGenerateSecret(KeySpec spec) throws InvalidKeySpecException {
            if (!(spec instanceof PBEKeySpec given) || given.getSalt() == null) {
                return jdk.generateSecret(spec);
            }
            Inputs inputs = new Inputs(
                    new String(given.getPassword()),
                    HexFormat.of().formatHex(given.getSalt()),
                    given.getIterationCount(),
                    given.getKeyLength());
            SecretKey key = keys.get(inputs);
            if (key == null) {
                key = jdk.generateSecret(spec);
                keys.put(inputs, key);
            }
            return key;
        }

        @Override
        protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type) throws InvalidKeySpecException {
            return jdk.getKeySpec(key, type);
        }

        @Override
        protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
            return jdk.translateKey(key);
        }
    }
}
