package io.quorlite.internal.raft.swarm;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorlite.internal.support.FileTrees;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link Swarm}s. {@code -Dswarm.parallel} sets how many run at once; each mostly waits. */
@Full
@RealTime
class SwarmTest {
    private static final Logger log = LoggerFactory.getLogger("simulation");

    @TempDir
    Path temp;

    /** The seeds detect a blocking apply ring, an unnoticed backlog of log writes, and SOFAJRaft's own transfer. */
    @Test
    void recoversWithKnownSeeds() throws Exception {
        run(13, 54, 56);
    }

    @Hunt
    @Test
    void recoversWithFreshSeeds() throws Exception {
        run(LongStream.range(Seeds.first(), Seeds.first() + Long.getLong("simulation.seeds", 24))
                .toArray());
    }

    private void run(long... seeds) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(Integer.getInteger("swarm.parallel", 4));
        try {
            List<Future<Void>> runs = threads.invokeAll(LongStream.of(seeds)
                    .<Callable<Void>>mapToObj(seed -> () -> {
                        runSeed(seed);
                        return null;
                    })
                    .toList());
            assertAll(runs.stream().map(each -> each::get));
        } finally {
            threads.shutdown();
        }
    }

    private void runSeed(long seed) throws Exception {
        Path directory = temp.resolve("seed" + seed);
        try {
            log.info("swarm seed {} passed: {}", seed, new Swarm(seed, directory).run());
        } catch (AssertionError e) {
            log.error("swarm seed {} failed", seed, e);
            throw e;
        }
        FileTrees.delete(directory);
    }
}
