package io.quorlite.faults.run;

import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates and deletes the output folders of runs. */
final class Folders {
    private Folders() {}

    /** Creates {@code folder}, with a numeric suffix if the name is taken, and returns it. */
    static Path fresh(Path folder) throws IOException {
        Path made = folder;
        for (int i = 2; Files.exists(made); i++) {
            made = folder.resolveSibling(folder.getFileName() + "-" + i);
        }
        return Files.createDirectories(made);
    }

    /** Deletes a folder recursively if it exists. For a symbolic link, deletes both the target and the link. */
    static void remove(Path folder) throws IOException {
        if (Files.isSymbolicLink(folder)) {
            remove(folder.toRealPath());
            Files.delete(folder);
        } else if (Files.exists(folder)) {
            FileTrees.delete(folder);
        }
    }
}
