package io.quorlite.agent.node.lifecycle;

import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.FileOwnership;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.setup.RestoreDestination;
import io.quorlite.node.internal.setup.StagingFolders;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.setup.StartIntent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a node's data directory from a backup. The new data is built in a staging directory, which replaces the data
 * directory only when complete. The old data is moved aside, not deleted.
 */
public final class RestoredFolder implements RestoreDestination {

    private final DataFolder folder;
    private final DataFolder staging;
    private final boolean replaces;
    private final @Nullable NodeSetup setup; // null if the node already has a configuration

    private RestoredFolder(DataFolder folder, DataFolder staging, boolean replaces, @Nullable NodeSetup setup) {
        this.folder = folder;
        this.staging = staging;
        this.setup = setup;
        this.replaces = replaces;
    }

    /**
     * Prepares the restore of the data directory {@code folder}. If the directory has no configuration yet, this
     * chooses the node's name and addresses and runs the preflight checks.
     *
     * @param given the command-line settings, used only if the node has no configuration yet
     */
    public static RestoredFolder of(DataFolder folder, Map<SettingKey, String> given) throws IOException {
        boolean replaces = DirectoryStart.preview(folder, StartIntent.RESTORE, 0) == StartAction.REPLACE;

        DataFolder staging = replaces
                ? StagingFolders.stagingFolder(folder, DataFile.RESTORE_STAGING)
                : StagingFolders.innerStagingFolder(folder);
        if (folder.isInitialised()) {
            return new RestoredFolder(folder, staging, replaces, null);
        }
        NodeSetup setup = NodeSetup.of(replaces ? staging : folder, given);
        var unused = setup.checkHost();
        return new RestoredFolder(folder, staging, replaces, setup);
    }

    @Override
    public DataFolder folder() {
        return folder;
    }

    public boolean replacesData() {
        return replaces;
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

        FileTrees.delete(staging.root()); // an interrupted restore may have left it
        boolean existed = Files.exists(folder.root());
        boolean done = false;
        try {
            DurableFile.createDataDirectory(staging.root());
            FileModes.set(staging.root(), "rwxr-x---");
            data.make(settings.firstMember());
            if (setup == null || !replaces) {
                copySettings();
            }
            if (!added.isEmpty()) {
                ConfigFiles.set(staging.config(), added);
            }
            // the main file comes last, because it marks the directory as complete
            if (setup == null) {
                DurableFile.copy(folder.config(), staging.config());
            } else {
                setup.writeTo(staging);
            }
            Path aside = null;
            if (replaces) {
                FileOwnership.returnToOwner(folder, staging.root());
                aside = OldData.replace(folder, staging);
            } else {
                Files.setPosixFilePermissions(folder.root(), Files.getPosixFilePermissions(staging.root()));
                try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
                    if (folder.hasData()) {
                        throw new IOException("another process has just created data in " + folder.root());
                    }
                    InPlaceMove.moveIn(folder.root(), staging.root());
                }
            }
            done = true;
            return aside;
        } finally {
            if (!done && !InPlaceMove.isInterrupted(folder.root())) {
                // keep the staging directory if the next command needs it to finish an interrupted move
                FileTrees.delete(staging.root());
                if (!existed && entries(folder.root()).isEmpty()) {
                    Files.deleteIfExists(folder.root());
                }
            }
        }
    }

    private void copySettings() throws IOException {
        Path dropIns = DataFile.CONFIG_DROP_INS.in(folder.root());
        if (Files.isDirectory(dropIns)) {
            DurableFile.createDirectories(DataFile.CONFIG_DROP_INS.in(staging.root()));
            for (Path file : entries(dropIns)) {
                if (Files.isRegularFile(file)) {
                    DurableFile.copy(
                            file,
                            DataFile.CONFIG_DROP_INS.in(staging.root()).resolve(String.valueOf(file.getFileName())));
                }
            }
        }
        if (folder.isEmbedded()) {
            NodeLauncher.APPLICATION.claim(staging);
        }
        if (Files.exists(folder.memory())) {
            DurableFile.copy(folder.memory(), staging.memory());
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
}
