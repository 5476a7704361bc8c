package io.quorlite.agent.node;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks which user owns a node's data directory. Root could run another user's node, but would leave files that the
 * owner cannot open.
 */
final class DirectoryOwner {
    private static final String ACCOUNT = "unix:uid";

    private DirectoryOwner() {}

    /**
     * Checks that the current user owns the data in {@code folder}.
     *
     * @throws AgentException if another user owns the data
     */
    static void require(DataFolder folder) throws IOException {
        Optional<String> another = otherOwner(folder);
        if (another.isPresent()) {
            String owner = another.get();
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "ANOTHERS_NODE",
                    "Refused: the node in " + folder.root() + " is owned by user " + owner + ". Running it as "
                            + System.getProperty("user.name") + " would create files that the owner cannot open.",
                    Advice.of(
                            "Run the command as " + owner + ", for example: sudo -u " + owner + " ",
                            Step.of("start").in(folder.root())));
        }
    }

    /**
     * Returns the name of the data's owner if that is another user. Returns empty if the current user owns the data,
     * there is no data yet, or the owner cannot be determined.
     */
    static Optional<String> otherOwner(DataFolder folder) throws IOException {
        Path process = Path.of("/proc/self");
        Path data = Stream.of(DataFile.IDENTITY.in(folder.root()), folder.config(), folder.root())
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
        boolean own = data == null
                || !Files.exists(process)
                || Objects.equals(Files.getAttribute(data, ACCOUNT), Files.getAttribute(process, ACCOUNT));
        return own ? Optional.empty() : Optional.of(Files.getOwner(data).getName());
    }
}
