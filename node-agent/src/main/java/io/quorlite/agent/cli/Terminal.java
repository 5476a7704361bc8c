package io.quorlite.agent.cli;

import java.nio.charset.Charset;
import java.util.Locale;

/** The capabilities of the terminal. */
final class Terminal {
    private Terminal() {}

    /**
     * Returns whether input and output are an interactive terminal. The launcher ensures that {@code System.console()}
     * is null otherwise, even on JDK 22 to 24.
     */
    static boolean isInteractive() {
        return System.console() != null && !"dumb".equals(System.getenv("TERM"));
    }

    /**
     * Returns whether standard output is a terminal, even if input is redirected. The launcher reports this in a system
     * property.
     */
    static boolean isOutputTerminal() {
        return System.console() != null || "true".equals(System.getProperty("node.agent.terminal"));
    }

    /**
     * Returns whether the terminal can display non-ASCII symbols. If the launcher has overridden the locale, it
     * disables them with a system property.
     */
    static boolean hasSymbols() {
        if ("false".equals(System.getProperty("node.agent.symbols"))) {
            return false;
        }
        String encoding = System.getProperty(
                "sun.stdout.encoding", Charset.defaultCharset().name());
        return encoding.toUpperCase(Locale.ROOT).startsWith("UTF");
    }

    static String done() {
        return hasSymbols() ? "✔ " : "ok ";
    }

    static String inProgress() {
        return hasSymbols() ? "◐ " : ".. ";
    }
}
