package io.quorlite.testing.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

class DerivedKeyCacheTest {
    private static final String ALGORITHM = "PBKDF2WithHmacSHA256";

    @Test
    void derivesEachDistinctKeyOnceWithTheJdksResult() throws Exception {
        for (PBEKeySpec spec : List.of(
                new PBEKeySpec("one".toCharArray(), new byte[] {1}, 1, 256),
                new PBEKeySpec("two".toCharArray(), new byte[] {1}, 1, 256),
                new PBEKeySpec("one".toCharArray(), new byte[] {2}, 1, 256),
                new PBEKeySpec("one".toCharArray(), new byte[] {1}, 2, 256),
                new PBEKeySpec("one".toCharArray(), new byte[] {1}, 1, 512))) {
            SecretKey key = SecretKeyFactory.getInstance(ALGORITHM).generateSecret(spec);

            assertThat(key.getEncoded())
                    .isEqualTo(SecretKeyFactory.getInstance(ALGORITHM, "SunJCE")
                            .generateSecret(spec)
                            .getEncoded());
            assertThat(SecretKeyFactory.getInstance(ALGORITHM).generateSecret(spec))
                    .isSameAs(key);
        }
    }
}
