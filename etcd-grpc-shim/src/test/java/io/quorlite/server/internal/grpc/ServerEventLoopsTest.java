package io.quorlite.server.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.quorlite.internal.support.RequestLoop;
import org.junit.jupiter.api.Test;

class ServerEventLoopsTest {
    @Test
    void hasOneRequestLoopForEachCore() throws Exception {
        try (ServerEventLoops loops = ServerEventLoops.open()) {
            assertThat(loops.workers()).hasSize(Runtime.getRuntime().availableProcessors());
            for (EventExecutor worker : loops.workers()) {
                assertThat(isRequestLoop(worker)).isTrue();
            }
            assertThat(isRequestLoop(loops.acceptor().next())).isFalse();
        }
    }

    private static boolean isRequestLoop(EventExecutor loop) throws Exception {
        return loop.submit(() -> RequestLoop.current() == loop).get();
    }
}
