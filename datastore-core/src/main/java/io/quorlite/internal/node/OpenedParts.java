package io.quorlite.internal.node;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.support.Loggers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;

/**
 * The components that a starting member has opened so far, to be closed in reverse order if startup fails. Not
 * thread-safe.
 */
final class OpenedParts {
    private static final Logger log = Loggers.getLogger(OpenedParts.class);

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    <T extends AutoCloseable> T add(T part) {
        parts.push(part);
        return part;
    }

    void close(String name, Exception reason, Duration longest) {
        if (!new MemberCloser(name, () -> closeAll(reason), () -> {}).run(longest)) {
            log.error("{} failed to start, and its data directory stays locked until pending disk I/O finishes", name);
        }
    }

    private void closeAll(Exception reason) {
        boolean logMayBeWriting = false;
        for (AutoCloseable part : parts) {
            if (logMayBeWriting && part instanceof DataDirectory) {
                continue; // keep the directory locked while the Raft log may still write to it
            }
            try {
                part.close();
            } catch (Exception e) {
                logMayBeWriting |= part instanceof Replication;
                reason.addSuppressed(e);
            }
        }
    }
}
