package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AgentCommand;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a command that reads a backup, and the steps that turn the user's SOURCE into a plain backup file. */
final class BackupSource {
    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Decrypt the backup with the passphrase in the first line of this file.")
    @Nullable Path passphraseFile;

    /** Opens the backup that the user named. Closing the result deletes any temporary files. */
    DecryptedFile open(AgentCommand command, String source) throws IOException {
        return DecryptedFile.of(Path.of(source), passphraseFile);
    }
}
