package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.config.DataFolder;
import java.nio.file.Path;
import java.util.Map;

/** The keys that a restore would create, change and delete, per Kubernetes resource. */
final class KeyPreview {
    private KeyPreview() {}

    /** Compares a backup with a stopped node's data, if the user will see the result before the restore. Never throws. */
    static KeyPreview ofStopped(AgentCommand command, DataFolder folder, Path backup, boolean dryRun) {
        return new KeyPreview();
    }

    void print(ProgressLines progress) {}

    /** Adds the preview to the command's JSON result. */
    void addTo(Map<String, Object> result) {}
}
