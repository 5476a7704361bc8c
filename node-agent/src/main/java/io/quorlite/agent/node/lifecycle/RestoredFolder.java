package io.quorlite.agent.node.lifecycle;

import io.quorlite.agent.host.config.ConfigFiles;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.InPlaceMove;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a node's data directory from a backup. If a node already exists, the new data is built in a staging directory,
 * which replaces the data directory only when complete. The old data is moved aside, not deleted.
 */
public final class RestoredFolder implements RestoreDestination {

    private final DataFolder folder;
    private final DataFolder staging;
    private final @Nullable NodeSetup setup; // null if the node already has a configuration

    private RestoredFolder(DataFolder folder, DataFolder staging, @Nullable NodeSetup setup) {
        this.folder = folder;
        this.staging = staging;
        this.setup = setup;
    }

    /**
     * Prepares the restore of the data directory {@code folder}. If the directory has no configuration yet, this
     * chooses the node's name and addresses and runs the preflight checks.
     *
     * @param given the command-line settings, used only if the node has no configuration yet
     */
    public static RestoredFolder of(DataFolder folder, Map<SettingKey, String> given) throws IOException {
        boolean replaces = folder.hasData() || folder.isInitialised();

        DataFolder staging = replaces ? stagingFolder(folder) : folder;
        if (folder.isInitialised()) {
            return new RestoredFolder(folder, staging, null);
        }
        NodeSetup setup = NodeSetup.of(staging, given);
        var unused = setup.checkHost();
        return new RestoredFolder(folder, staging, setup);
    }

    private static DataFolder stagingFolder(DataFolder folder) throws IOException {
        return OldData.stagingFolder(folder, ".restoring");
    }

    /**
     * Completes a restore that crashed after it moved the old data directory aside, by renaming the staging directory
     * to the data directory's path. Without this step, the node would start with an empty store.
     */
    public static void finishReplacing(DataFolder folder) throws IOException {
        OldData.finishInPlace(folder);
        DataFolder staging = stagingFolder(folder);
        if (Files.notExists(folder.root())
                && staging.isInitialised()
                && staging.clusterId().isPresent()) {
            DurableFile.rename(staging.root(), folder.root());
        }
    }

    @Override
    public DataFolder folder() {
        return folder;
    }

    public boolean replacesData() {
        return !staging.equals(folder);
    }

    @Override
    public Configuration configuration() {
        return setup != null ? setup.configuration() : Configuration.load(Map.of(), Map.of(), folder.config());
    }

    @Override
    public NodeSettings settings(Configuration configuration) {
        return NodeSettings.of(configuration, staging.root(), "", "quorlite-cluster");
    }

    @Override
    public @Nullable Path make(Data data, Map<SettingKey, String> added) throws IOException {
        NodeSettings settings = settings(configuration());
        if (replacesData()) {
            delete(staging.root(), List.of()); // delete files that an interrupted restore left in the staging directory
        }
        boolean existed = Files.exists(staging.root());
        List<Path> before = entries(staging.root());
        boolean done = false;
        try {
            Files.createDirectories(staging.root());
            Files.setPosixFilePermissions(staging.root(), PosixFilePermissions.fromString("rwxr-x---"));
            data.make(settings.firstMember());
            if (setup == null) {
                copySettings();
            }
            if (!added.isEmpty()) {
                ConfigFiles.set(staging.config(), added);
            }
            // the main file comes last, because it marks the directory as complete
            if (setup == null) {
                Files.copy(folder.config(), staging.config());
            } else {
                setup.write();
            }
            if (replacesData()) {
                copyOwnership();
            }
            Path aside = replacesData() ? OldData.replace(folder, staging) : null;
            done = true;
            return aside;
        } finally {
            if (!done && !InPlaceMove.isInterrupted(folder.root())) {
                // keep the staging directory if the next command needs it to finish an interrupted move
                delete(staging.root(), before);
                if (!existed) {
                    Files.deleteIfExists(staging.root());
                }
            }
        }
    }

    private void copySettings() throws IOException {
        Path dropIns = folder.root().resolve("config.d");
        if (Files.isDirectory(dropIns)) {
            Files.createDirectory(staging.root().resolve("config.d"));
            for (Path file : entries(dropIns)) {
                Files.copy(file, staging.root().resolve("config.d").resolve(String.valueOf(file.getFileName())));
            }
        }
        if (Files.exists(folder.memory())) {
            Files.copy(folder.memory(), staging.memory());
        }
    }

    /**
     * Gives the restored files the owner and group of the old data directory, because root may be restoring a node that
     * runs as a service account.
     */
    private void copyOwnership() throws IOException {
        PosixFileAttributes old = Files.readAttributes(folder.root(), PosixFileAttributes.class);
        if (old.owner().equals(Files.getOwner(staging.root()))) {
            return;
        }
        try (Stream<Path> files = Files.walk(staging.root())) {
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

    /** Deletes the entries of {@code directory} that are not in {@code before}. */
    private static void delete(Path directory, List<Path> before) throws IOException {
        for (Path entry : entries(directory)) {
            if (!before.contains(entry)) {
                FileTrees.delete(entry);
            }
        }
    }
}
