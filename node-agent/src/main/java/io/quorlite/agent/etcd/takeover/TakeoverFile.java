package io.quorlite.agent.etcd.takeover;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The file {@code etcd-takeover} in a data directory, which holds the member's {@link TakeoverState}. Stateless. */
final class TakeoverFile {
    static final String NAME = DataFile.ETCD_TAKEOVER.fileName();

    private TakeoverFile() {}

    /** Returns the stored state, or null if no takeover has written to the directory. */
    static @Nullable TakeoverState read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return null;
        }
        byte[] json = Files.readAllBytes(file);
        try {
            return TakeoverState.decode(json);
        } catch (IOException e) {
            throw new IOException(
                    "the file " + file + " is corrupt; if this member has already run as Quorlite, move that file and"
                            + " 'member' out of the data directory, and otherwise everything except 'member'",
                    e);
        }
    }

    static void write(Path directory, TakeoverState state) throws IOException {
        DurableFile.replace(directory.resolve(NAME), state.encode());
    }
}
