package io.quorlite.agent.support.progress;

/** An action that runs if the process exits, for example on Ctrl-C, before this object is closed. */
public final class ExitHook implements AutoCloseable {
    private final Thread hook;

    public ExitHook(Runnable action) {
        hook = new Thread(action, "exit-hook");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // the process is already exiting
        }
    }
}
