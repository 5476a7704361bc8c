package io.quorlite.internal.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.sofajraft.entity.PeerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;

/** Checks a vote store on a faulty disk against the votes that it acknowledged, which must never be lost or changed. */
final class VoteMachine {
    private static final Path DIRECTORY = Path.of("vote");
    private static final List<PeerId> CANDIDATES =
            List.of(PeerId.parsePeer("10.0.0.1:1"), PeerId.parsePeer("10.0.0.2:1"), PeerId.parsePeer("10.0.0.3:1"));

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Disk seen;
    private final List<Throwable> failures = new ArrayList<>();
    /** The acknowledged vote of each term. */
    private final Map<Long, PeerId> acknowledgedVotes = new HashMap<>();

    private long acknowledgedTerm;
    private VoteStore votes;

    VoteMachine(UnaryOperator<Disk> harm) {
        seen = harm.apply(disk);
        votes = open();
    }

    private VoteStore open() {
        try {
            return VoteStore.open(seen, DIRECTORY, failures::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Casts a random vote as SOFAJRaft would, which never votes twice in a term. */
    void vote(Random random, boolean losePower) {
        disk.losePowerIn(losePower ? 1 + random.nextInt(6) : Long.MAX_VALUE);
        long term = votes.getTerm() + random.nextInt(2);
        PeerId candidate = CANDIDATES.get(random.nextInt(CANDIDATES.size()));
        boolean free = term > votes.getTerm() || votes.getVotedFor().isEmpty();
        if (term > 0 && free && votes.setTermAndVotedFor(term, candidate)) {
            PeerId before = acknowledgedVotes.putIfAbsent(term, candidate);
            assertThat(before == null || before.equals(candidate))
                    .as("votes twice in term %d: for %s and %s", term, before, candidate)
                    .isTrue();
            acknowledgedTerm = Math.max(acknowledgedTerm, term);
        }
        if (losePower) {
            losePower(random);
        }
    }

    void failSync(Random random) {
        disk.failNextForce();
        assertThat(votes.setTermAndVotedFor(votes.getTerm() + 1, CANDIDATES.get(random.nextInt(3))))
                .isFalse();
        failures.clear();
        disk.restartProcess();
        votes = open();
        assertRemembers();
    }

    void losePower(Random random) {
        disk.restartAfterPowerLoss(random);
        failures.clear();
        votes = open();
        assertRemembers();
    }

    private void assertRemembers() {
        assertThat(votes.getTerm()).as("term, once told").isGreaterThanOrEqualTo(acknowledgedTerm);
        PeerId before = acknowledgedVotes.get(votes.getTerm());
        if (before != null) {
            assertThat(votes.getVotedFor())
                    .as("vote in term %d", votes.getTerm())
                    .isEqualTo(before);
        }
    }
}
