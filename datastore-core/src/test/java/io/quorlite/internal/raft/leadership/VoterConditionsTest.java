package io.quorlite.internal.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.Fitness;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import io.quorlite.internal.membership.roles.Responsiveness;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class VoterConditionsTest {
    @Test
    void keepsTheLayoutOfAReport() {
        byte[] former = HexFormat.of().parseHex("010000000000000009020001");
        Report full = new Report(2, Responsiveness.PROMPT, 9, Rank.PREFERRED, Fitness.DISK_FULL, true);
        byte[] encoded = VoterConditions.encode(full);

        assertThat(encoded).startsWith(former);
        assertThat(VoterConditions.decode(2, ByteBuffer.wrap(encoded))).isEqualTo(full);
    }

    @Test
    void encodesABackloggedVoterInTheLastField() {
        Report report = new Report(2, Responsiveness.BACKLOGGED, 9, Rank.PREFERRED, Fitness.FIT, false);

        byte[] encoded = VoterConditions.encode(report);

        assertThat(encoded).startsWith(HexFormat.of().parseHex("0000000000000000090201000206"));
        assertThat(VoterConditions.decode(2, ByteBuffer.wrap(encoded))).isEqualTo(report);
    }
}
