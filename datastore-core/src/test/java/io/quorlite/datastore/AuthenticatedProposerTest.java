package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.auth.AuthException;
import io.quorlite.auth.AuthState;
import io.quorlite.auth.Caller;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.proposal.AuthenticatedProposer;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.read.AppliedBarriers;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.kv.state.AuthTokens;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.members.ClusterVersion;
import io.quorlite.members.Release;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests what is proposed for named callers while authentication is disabled. */
class AuthenticatedProposerTest {
    private static final Command COMMAND = new Command.LeaseRevoke(7);
    private static final Caller ALICE = new Caller.User("alice", 1);

    private final ScriptedReplication replication = new ScriptedReplication();
    private final Proposer proposer =
            new Proposer(replication, new Failover(replication, () -> 0), 77, Long.MAX_VALUE / 2, () -> 0);
    private final SystemTable table = SystemTable.of(List.of());
    private final SystemCalls records = new SystemCalls(
            () -> table,
            new AppliedBarriers(replication, new AppliedIndex(0, 1), new LeaderRetries(Long.MAX_VALUE / 2, () -> 0)),
            proposer);

    private List<Command> proposedAt(Release version) {
        var unused = new AuthenticatedProposer(proposer, () -> AuthState.NONE, new ClusterVersion(records, version))
                .propose(ALICE, COMMAND);
        return replication.take().proposals().stream().map(Proposal::command).toList();
    }

    @Test
    void omitsCallerIdentityAtClusterVersion01() {
        assertThat(proposedAt(Release.FIRST)).containsExactly(COMMAND);
        assertThat(proposedAt(Release.THIS)).containsExactly(new Command.Authenticated(ALICE, COMMAND));
    }

    @Test
    void proposesNoLoginAtClusterVersion01() {
        Logins logins = new Logins(
                () -> AuthState.NONE,
                records,
                new ClusterVersion(records, Release.FIRST),
                proposer,
                new AuthTokens(() -> 0),
                Callbacks.DIRECT);

        var login = logins.begin("alice", 1);
        replication.takeBarrier().complete(0L);

        assertThat(login)
                .failsWithin(0, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(AuthException.class)
                .withMessageContaining("authentication is not enabled");
        assertThat(replication.sent).isEmpty();
    }
}
