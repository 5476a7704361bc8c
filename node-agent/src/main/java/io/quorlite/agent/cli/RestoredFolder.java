package io.quorlite.agent.cli;

import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.config.Key;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a node that gets other data. Where there is some it is made beside the old one, and takes its
 * place when it is whole; so an old one is there until then, and aside afterwards.
 */
final class RestoredFolder {
    /** Who makes the data in a directory. */
    interface Data {
        void make(NodeSettings settings) throws IOException;
    }

    private final DataFolder folder;
    private final DataFolder made;
    private final @Nullable NodeSetup setup; // null where the settings are there already

    private RestoredFolder(DataFolder folder, DataFolder made, @Nullable NodeSetup setup) {
        this.folder = folder;
        this.made = made;
        this.setup = setup;
    }

    /** @param given settings, for a node that has none */
    static RestoredFolder of(DataFolder folder, Map<Key, String> given) throws IOException {
        boolean replaces = folder.hasData() || folder.isInitialised();

        DataFolder made = replaces ? besides(folder) : folder;
        if (folder.isInitialised()) {
            return new RestoredFolder(folder, made, null);
        }
        NodeSetup setup = NodeSetup.of(made, given);
        var unused = setup.checkHost();
        return new RestoredFolder(folder, made, setup);
    }

    private static DataFolder besides(DataFolder folder) throws IOException {
        return OldData.besides(folder, ".restoring");
    }

    /**
     * Goes on where a restoration was cut short after the old directory had been moved aside. With nothing in its place
     * the host's service would begin with an empty store.
     */
    static void finishReplacing(DataFolder folder) throws IOException {
        OldData.finishInPlace(folder);
        DataFolder made = besides(folder);
        if (Files.notExists(folder.root())
                && made.isInitialised()
                && made.clusterId().isPresent()) {
            DurableFile.rename(made.root(), folder.root());
        }
    }

    DataFolder folder() {
        return folder;
    }

    boolean replacesData() {
        return !made.equals(folder);
    }

    NodeSettings settings() {
        if (setup != null) {
            return setup.node();
        }
        Configuration configuration = Configuration.load(Map.of(), Map.of(), folder.config());
        return NodeSettings.of(configuration, made.root(), "", "quorlite-cluster");
    }

    /**
     * Makes the directory, or leaves things as they were.
     *
     * @return where the old one is now; null where there was none
     */
    @Nullable Path make(Data data) throws IOException {
        NodeSettings settings = settings();
        if (replacesData()) {
            delete(made.root(), List.of()); // what an interrupted attempt left
        }
        boolean existed = Files.exists(made.root());
        List<Path> before = entries(made.root());
        boolean done = false;
        try {
            Files.createDirectories(made.root());
            Files.setPosixFilePermissions(made.root(), PosixFilePermissions.fromString("rwxr-x---"));
            data.make(settings);
            if (setup == null) {
                copySettings();
            } else {
                setup.write();
            }
            if (replacesData()) {
                giveToOwner();
            }
            Path aside = replacesData() ? OldData.replace(folder, made) : null;
            done = true;
            return aside;
        } finally {
            if (!done
                    && !InPlaceMove.isInterrupted(
                            folder.root())) { // else the next command needs the new data to finish
                delete(made.root(), before);
                if (!existed) {
                    Files.deleteIfExists(made.root());
                }
            }
        }
    }

    private void copySettings() throws IOException {
        Path dropIns = folder.root().resolve("config.d");
        if (Files.isDirectory(dropIns)) {
            Files.createDirectory(made.root().resolve("config.d"));
            for (Path file : entries(dropIns)) {
                Files.copy(file, made.root().resolve("config.d").resolve(String.valueOf(file.getFileName())));
            }
        }
        Files.copy(folder.config(), made.config());
    }

    /** Root restores what a service's account runs. */
    private void giveToOwner() throws IOException {
        PosixFileAttributes old = Files.readAttributes(folder.root(), PosixFileAttributes.class);
        if (old.owner().equals(Files.getOwner(made.root()))) {
            return;
        }
        try (Stream<Path> files = Files.walk(made.root())) {
            for (Path file : files.toList()) {
                PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
                view.setOwner(old.owner());
                view.setGroup(old.group());
            }
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /** Deletes what this has made: all in {@code directory} but what was there before. */
    private static void delete(Path directory, List<Path> before) throws IOException {
        for (Path entry : entries(directory)) {
            if (!before.contains(entry)) {
                try (Stream<Path> files = Files.walk(entry)) {
                    for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(file);
                    }
                }
            }
        }
    }
}
