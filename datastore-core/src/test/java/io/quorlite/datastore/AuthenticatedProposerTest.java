package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.proposal.AuthenticatedProposer;
import io.quorlite.internal.kv.proposal.Proposer;
import org.junit.jupiter.api.Test;

/** Tests what is proposed for named callers while authentication is disabled. */
class AuthenticatedProposerTest {
    private static final Command COMMAND = new Command.LeaseRevoke(7);
    private static final Caller ALICE = new Caller.User("alice", 1);

    private final ScriptedReplication replication = new ScriptedReplication();
    private final Proposer proposer =
            new Proposer(replication, new Failover(replication, () -> 0), 77, Long.MAX_VALUE / 2, () -> 0);

    @Test
    void wrapsTheCommandOfANamedCaller() {
        var unused = new AuthenticatedProposer(proposer, () -> AuthState.NONE).propose(ALICE, COMMAND);

        assertThat(replication.take().proposals().stream().map(Proposal::command))
                .containsExactly(new Command.Authenticated(ALICE, COMMAND));
    }
}
