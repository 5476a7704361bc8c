package io.quorlite.agent.etcd.takeover;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.backup.changes.LoggedData;
import io.quorlite.internal.etcdformat.EtcdContents;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Makes the directory of a stopped member startable by etcd again, and moves Quorlite's data aside. It puts etcd's
 * files in place first, so an interrupted run can be repeated. Holds the directory's lock until it is closed. Not
 * thread-safe.
 */
public final class ReturnToEtcd implements AutoCloseable {
    private static final long ETCDUTL_MINUTES = 60;

    private final Path root;
    private final StoppedDirectory stopped;
    private final Path scratch;

    private ReturnToEtcd(Path root, StoppedDirectory stopped) {
        this.root = root;
        this.stopped = stopped;
        this.scratch = DataFile.RESTORE_STAGING.in(root);
    }

    /** A change that has been checked and prepared. Nothing has changed until {@link #apply} is called. */
    public record Plan(long revision, String clusterToken, Action step) {
        /** Puts etcd's files in place, and returns the directory to which Quorlite's data was moved. */
        public Path apply() throws IOException {
            return step.run();
        }
    }

    /** The change of a {@link Plan}. */
    @FunctionalInterface
    public interface Action {
        Path run() throws IOException;
    }

    public static ReturnToEtcd open(Path root) throws IOException {
        return new ReturnToEtcd(root, StoppedDirectory.open(root));
    }

    /** Plans the return to etcd's own files, as they were at the takeover. */
    public Plan toTakeover() throws IOException {
        TakeoverState state = TakeoverFile.read(root);
        if (state == null) {
            throw refusal(
                    "this member was not taken over from etcd",
                    "If it joined after the takeover, etcd does not know it: return the other members, and add this one"
                            + " with an empty directory. Otherwise use --data current.");
        }
        EtcdDirectory etcd =
                EtcdSetup.recorded(root).orElse(new EtcdSetup("", false)).directory(root);
        RetiredFiles files = new RetiredFiles(etcd);
        long revision = state.summary().data().revision();
        if (files.database().isEmpty() && etcd.hasDatabase()) {
            return new Plan(revision, "", () -> InPlaceMove.moveNodeAside(root));
        }
        requireNoDatabase(etcd);
        if (files.database().isEmpty() || !files.hasWal()) {
            throw refusal("etcd's files are no longer in " + RetiredFiles.NAME, "Use --data current.");
        }
        return new Plan(revision, "", () -> {
            files.bringBack(state.stamp());
            return InPlaceMove.moveNodeAside(root);
        });
    }

    /**
     * Plans the return with everything in this member's Raft log, which {@code etcdutl} turns into etcd's files.
     *
     * <p>The cluster token is a hash of the data. Members with different data therefore get different cluster IDs, and
     * reject each other. Members with the same data that form a quorum have every acknowledged write.
     */
    public Plan toCurrent(String etcdutl) throws IOException, InterruptedException {
        EtcdSetup setup = EtcdSetup.recorded(root)
                .orElseThrow(() -> refusal(
                        "this release has not run there as the etcd command",
                        Advice.of(
                                "Start the member once. Or run ",
                                Step.of("backup create", "--format etcd"),
                                ", and restore that" + " snapshot with etcdutl.")));
        EtcdDirectory etcd = setup.directory(root);
        requireNoDatabase(etcd);
        List<Member> voters = stopped.position().members().stream()
                .filter(member -> !member.learner())
                .toList();
        Member self = voters.stream()
                .filter(member -> member.id() == stopped.identity().memberId())
                .findFirst()
                .orElseThrow(() -> refusal(
                        "this member is a learner",
                        "Return the voters. Then add this member to etcd with an empty directory."));
        if (stopped.isDiverged()) {
            throw refusal(
                    "this member's data has diverged", "Start the cluster, and wait until it has repaired the member.");
        }
        FileTrees.delete(scratch);
        DurableFile.makePrivateDirectory(scratch);
        Path snapshot = scratch.resolve("snapshot.db");
        LoggedData.writeEtcdSnapshot(stopped, snapshot);
        EtcdContents data = EtcdContents.of(snapshot);
        String token = data.revision() + "-" + data.hash().substring(0, 8)
                + data.compactedHash().substring(0, 8);
        String scheme = setup.peersUseTls() ? "https://" : "http://";
        Path restored = scratch.resolve("etcd");
        run(List.of(
                etcdutl,
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=" + restored,
                "--name=" + self.name(),
                "--initial-advertise-peer-urls=" + scheme + self.peerAddress(),
                "--initial-cluster-token=" + token,
                voters.stream()
                        .map(member -> member.name() + "=" + scheme + member.peerAddress())
                        .collect(Collectors.joining(",", "--initial-cluster=", ""))));
        return new Plan(data.revision(), token, () -> {
            new RetiredFiles(etcd).install(restored.resolve("member"));
            return InPlaceMove.moveNodeAside(root);
        });
    }

    private void run(List<String> command) throws IOException, InterruptedException {
        Path output = scratch.resolve("etcdutl.log");
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            throw refusal(
                    "cannot run " + command.get(0),
                    "Install the etcdutl of the etcd version that you return to, or pass --etcdutl FILE.");
        }
        try {
            if (!process.waitFor(ETCDUTL_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw refusal(
                        "etcdutl failed or did not finish",
                        Files.readString(output).strip());
            }
        } finally {
            process.destroyForcibly();
        }
    }

    private void requireNoDatabase(EtcdDirectory etcd) throws IOException {
        if (etcd.hasDatabase()) {
            throw refusal(
                    etcd.database() + " is already a database of etcd",
                    "To use that database, start etcd. Otherwise move 'member' out of the data directory.");
        }
    }

    private AgentException refusal(String reason, CharSequence remedy) {
        return new AgentException(
                ErrorKind.CONFLICT, "ETCD_RETURN", "Cannot return " + root + " to etcd: " + reason + ".", remedy);
    }

    @Override
    public void close() throws IOException {
        try (stopped) {
            FileTrees.delete(scratch);
        }
    }
}
