package io.quorlite.agent.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.copy.LiveStore;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TurnTest {
    private static final Duration LONGEST = Duration.ofMinutes(10);

    @TempDir
    Path temp;

    @Test
    void lockIsExclusiveAndHolderCanReacquireIt() throws Exception {
        try (LiveStore store = new LiveStore(temp);
                Turn first = new Turn(store.connect(), 0);
                Turn third = new Turn(store.connect(), 2)) {
            assertThat(first.take(LONGEST)).isTrue();
            assertThat(third.take(LONGEST)).isFalse();
            assertThat(third.other()).hasValue(0);
            assertThat(first.other()).isEmpty();

            third.endOwn(); // no effect: this node does not hold the lock
            assertThat(third.take(LONGEST)).isFalse();
            assertThat(first.take(LONGEST)).as("typed again").isTrue();

            first.endOwn();
            assertThat(third.take(LONGEST)).isTrue();
            assertThat(first.other()).hasValue(2);
        }
    }
}
