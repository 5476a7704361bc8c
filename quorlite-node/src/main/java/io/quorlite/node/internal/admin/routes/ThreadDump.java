package io.quorlite.node.internal.admin.routes;

import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;

/** Renders a thread dump of this process. */
final class ThreadDump {
    private ThreadDump() {}

    static String text() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        StringBuilder text = new StringBuilder();
        long[] deadlocked = threads.findDeadlockedThreads();
        if (deadlocked != null) {
            text.append("Deadlock detected: " + deadlocked.length + " threads are waiting for each other\n\n");
        }
        for (ThreadInfo thread : threads.dumpAllThreads(true, true)) {
            append(text, thread);
        }
        return text.toString();
    }

    private static void append(StringBuilder text, ThreadInfo thread) {
        text.append('"' + thread.getThreadName() + "\" " + thread.getThreadState());
        LockInfo lock = thread.getLockInfo();
        if (lock != null) {
            text.append(" on " + lock
                    + (thread.getLockOwnerName() == null ? "" : " owned by \"" + thread.getLockOwnerName() + '"'));
        }
        text.append('\n');
        StackTraceElement[] frames = thread.getStackTrace();
        for (int i = 0; i < frames.length; i++) {
            text.append("    at " + frames[i] + "\n");
            for (MonitorInfo held : thread.getLockedMonitors()) {
                if (held.getLockedStackDepth() == i) {
                    text.append("       holds " + held + "\n");
                }
            }
        }
        text.append('\n');
    }
}
