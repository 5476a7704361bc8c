package io.quorlite.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.nemesis.Capabilities;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoopDiskTest {
    /** A bind mount stands in for the copy of the mount that a new mount namespace inherits. */
    @Test
    void survivesAPowerLossWhileAnotherMountHoldsTheFileSystem(@TempDir Path temp) throws Exception {
        String problem = Capabilities.probe(temp).missing(Capabilities.Need.DISKS);
        assumeTrue(problem == null, problem);
        String other = Files.createDirectory(temp.resolve("other")).toString();

        try (LoopDisk disk = new LoopDisk(temp.resolve("disk.img"), temp.resolve("disk"), 16L << 20)) {
            Path synced = Files.writeString(disk.path().resolve("synced"), "kept");
            Commands.run("sync", "-f", synced.toString());
            Path unsynced = Files.writeString(disk.path().resolve("unsynced"), "lost");
            Commands.run("mount", "--bind", disk.path().toString(), other);
            try {
                disk.powerOff();
                disk.powerOn();

                assertThat(Files.readString(synced)).isEqualTo("kept");
                assertThat(unsynced).doesNotExist();
            } finally {
                Commands.run("umount", other);
            }
        }
    }
}
