package io.quorlite.node.internal.setup;

import io.quorlite.node.internal.host.config.DataFolder;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A refusal to start or replace a node. The message states the problem, without a remedy. */
public final class StartRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final StartRefusal reason;
    private final String directory;
    private String override = "";

    StartRefusedException(StartRefusal reason, DataFolder folder, String message, @Nullable Exception cause) {
        super(message, cause);
        this.reason = reason;
        this.directory = folder.root().toString();
    }

    /** Adds the advice on a setting that overrides this refusal, which is the same for every host. */
    public StartRefusedException withOverride(String advice) {
        override = advice;
        return this;
    }

    public String override() {
        return override;
    }

    public StartRefusal reason() {
        return reason;
    }

    public DataFolder folder() {
        return new DataFolder(Path.of(directory));
    }
}
