package io.quorlite.internal.integrity.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.integrity.HashVerdict;
import org.junit.jupiter.api.Test;

/** Tests from which leader a corrupt member accepts a snapshot. */
class TrustedLeaderTest {
    @Test
    void trustsLeaderConfirmedByMajorityOrOnlyOtherVoter() {
        assertThat(Rebuild.isTrusted(HashVerdict.SOUND, 3)).isTrue();
        assertThat(Rebuild.isTrusted(HashVerdict.UNKNOWN, 3)).isFalse();
        assertThat(Rebuild.isTrusted(HashVerdict.UNKNOWN, 2)).isTrue();
        for (long voters = 2; voters <= 5; voters++) {
            assertThat(Rebuild.isTrusted(HashVerdict.DIFFERENT, voters)).isFalse();
        }
    }
}
