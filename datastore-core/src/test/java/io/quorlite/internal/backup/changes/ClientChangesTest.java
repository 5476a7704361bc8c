package io.quorlite.internal.backup.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientChangesTest {
    @ParameterizedTest
    @CsvSource({"quota/2f73686f702f, true", "token/abc, false"})
    void systemWriteIsAChangeOnlyIfBackupsContainItsRecord(String name, boolean expected) {
        Command write = new Command.SystemWrite(SystemTxn.put(name, Bytes.utf8("1")));

        assertThat(ClientChanges.areIn(List.of(new Proposal(new RequestId(1, 1), write))))
                .isEqualTo(expected);
    }
}
