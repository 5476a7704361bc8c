package io.quorlite.spring;

import io.quorlite.internal.storage.directory.DirectoryInUseException;
import io.quorlite.node.internal.host.config.SettingKey;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A failed start whose message names Spring's properties, in place of the node's methods, options and keys. */
final class StartFailure extends IllegalStateException {
    private static final Map<String, String> PHRASES = Map.of(
            "Call join(token)", "Set quorlite.join-token",
            "call only", "set only",
            "init()", "quorlite.init=true",
            "join()", "quorlite.join-token",
            "replicas()", "quorlite.replicas",
            "replicas need a name", "replicas need a quorlite.name",
            "an advertised host", "a quorlite.advertise",
            "a shorter --data-dir", "a shorter quorlite.directory",
            "node-agent ", "quorlite ");

    StartFailure(String message) {
        super(message);
    }

    StartFailure(String message, Exception cause) {
        super(message, cause);
    }

    /** Runs a step that validates one property. */
    static <T> T naming(String property, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new StartFailure(property + ": " + e.getMessage(), e);
        }
    }

    static StartFailure of(Exception cause) {
        String text = String.valueOf(cause.getMessage());
        for (SettingKey key : SettingKey.values()) {
            String property = switch (key) {
                case NAME -> "quorlite.name";
                case ADVERTISE_HOST -> "quorlite.advertise";
                default -> "quorlite.settings." + key.path();
            };
            for (String word : List.of(key.path(), key.option())) {
                if (key != SettingKey.DATA_DIR
                        && word.matches(".*[.-].*")) { // suggested commands keep their --data-dir
                    text = text.replaceAll("(?<![\\w./-])" + Pattern.quote(word) + "(?![\\w-])", property);
                }
            }
        }
        for (Map.Entry<String, String> phrase : PHRASES.entrySet()) {
            text = text.replace(phrase.getKey(), phrase.getValue());
        }
        if (text.contains("cannot listen")) {
            text +=
                    "\nFree the port, or set quorlite.advertise or the address in quorlite.settings.listen.* (peer, admin, client, sql or metrics)."
                            + " In a test, set quorlite.temporary=true.";
        } else if (cause instanceof FileSystemException || cause instanceof DirectoryInUseException) {
            text +=
                    "\nSet quorlite.directory to a writable directory that no other node uses. In a test, set quorlite.temporary=true.";
        } else if (cause instanceof TimeoutException) {
            text += "\nStart the other instances, or raise quorlite.ready-timeout.";
        }
        return new StartFailure(text, cause);
    }

    /** The report that Spring Boot prints in place of a stack trace. */
    static final class Report extends AbstractFailureAnalyzer<StartFailure> {
        @Override
        protected FailureAnalysis analyze(Throwable root, StartFailure failure) {
            return new FailureAnalysis("Quorlite cannot start: " + failure.getMessage(), null, failure);
        }
    }
}
