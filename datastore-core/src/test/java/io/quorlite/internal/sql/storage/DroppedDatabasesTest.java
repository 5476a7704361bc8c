package io.quorlite.internal.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.RealTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@RealTime
class DroppedDatabasesTest {
    private final List<Runnable> threads = new ArrayList<>();
    private final List<String> removed = new ArrayList<>();
    private final DroppedDatabases dropped = new DroppedDatabases(threads::add);

    @Test
    void awaitRunsRemovalThatHasNotStarted() {
        dropped.add(1, () -> removed.add("one"));
        dropped.add(2, () -> removed.add("two"));
        assertThat(dropped.contains(1)).isTrue();

        dropped.await(1);
        assertThat(removed).containsExactly("one");
        assertThat(dropped.contains(1)).isFalse();

        dropped.awaitAll();
        threads.forEach(Runnable::run); // must not run the removals again
        assertThat(removed).containsExactly("one", "two");
    }
}
