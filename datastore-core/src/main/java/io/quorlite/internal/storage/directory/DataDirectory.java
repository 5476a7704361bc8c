package io.quorlite.internal.storage.directory;

import io.quorlite.internal.storage.disk.DiskSpace;
import io.quorlite.internal.storage.disk.SpaceReserve;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.RemovedFromClusterException;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A member's data directory, locked exclusively by this process until it is closed.
 *
 * <p>{@link DataFile} declares its files.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Logger log = Loggers.getLogger(DataDirectory.class);
    private static final String FORMAT = "quorlite 1\n";
    private static final String FORMAT_2 = "quorlite 2\n";

    private final Path root;
    private final DirectoryLock lock;
    private boolean closed; // guarded by this
    private volatile boolean founding;
    private volatile boolean beyondFormat1;
    private MemberIdentity identity; // changes only while nothing else uses the directory

    private DataDirectory(Path root, DirectoryLock lock, MemberIdentity identity) throws IOException {
        this.root = root;
        this.lock = lock;
        this.identity = identity;
        this.founding = isFounding(root);
        this.beyondFormat1 = format(root).equals(FORMAT_2);
    }

    /**
     * Opens the data directory of a starting member, and creates it if it is missing.
     *
     * @throws IllegalArgumentException if {@code settings} are inconsistent
     * @throws IOException if the directory is locked, belongs to another member or cluster, or cannot be read
     */
    @SuppressWarnings("resource") // the returned directory owns the lock
    public static DataDirectory open(Path directory, MemberSettings settings) throws IOException {
        MemberIdentity configured = MemberIdentity.of(settings);
        Path root = checkedAbsolutePath(directory);
        DurableFile.createDataDirectory(root);
        DirectoryLock lock = DirectoryLock.take(root);
        try {
            DiskSpace.freeSpaceForStart(root); // must precede any write, because the disk may be full
            RaftRepair.finish(root);
            IdentityFile.repair(root);
            checkFormat(root);
            checkNotRemoved(root);
            MemberIdentity identity = identify(root, configured, settings);
            DataDirectory opened = new DataDirectory(root, lock, identity);
            opened.createSubdirectories();
            NativeLibraries.unpackWhereAllowed(DataFile.CACHE.in(root));
            SingleNodeRecovery.complete(opened);
            return opened;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Opens the existing data directory of a stopped member.
     *
     * @throws IOException if the directory is locked or contains no member's data
     */
    @SuppressWarnings("resource") // the returned directory owns the lock
    static DataDirectory openStopped(Path directory) throws IOException {
        Path root = checkedAbsolutePath(directory);
        if (!IdentityFile.exists(root)) {
            throw new IOException("the directory " + root + " contains no member data: its identity file is missing");
        }
        DirectoryLock lock = DirectoryLock.take(root);
        try {
            DiskSpace.freeSpaceForStart(root); // must precede any write, because the disk may be full
            RaftRepair.finish(root);
            IdentityFile.repair(root);
            checkFormat(root);
            checkNotRemoved(root);
            MemberIdentity identity = MemberIdentity.decode(Files.readAllBytes(DataFile.IDENTITY.in(root)));
            NativeLibraries.unpackWhereAllowed(DataFile.CACHE.in(root));
            return new DataDirectory(root, lock, identity);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Returns the absolute, normalized path after checking that SQLite can open it. The JVM encodes file names in its
     * locale's charset, and SQLite in UTF-8.
     *
     * @throws IOException if the two charsets differ and the path is not ASCII, so that it would denote different files
     */
    public static Path checkedAbsolutePath(Path directory) throws IOException {
        String name = (directory.isAbsolute() ? "" : System.getProperty("user.dir") + "/") + directory;
        String charset = System.getProperty("sun.jnu.encoding", "UTF-8");
        if (File.separatorChar == '/'
                && !charset.equals("UTF-8")
                && !name.chars().allMatch(c -> c < 0x80)) {
            throw new IOException("cannot open " + name
                    + ": the path is not ASCII, and this JVM encodes file names in its locale's character set "
                    + charset + "; start the JVM with a UTF-8 locale, such as LC_ALL=C.UTF-8");
        }
        return directory.toAbsolutePath().normalize();
    }

    /**
     * Creates a data directory with a database that {@code databaseSupplier} supplies. The identity file is written
     * last, so an incomplete directory cannot be opened.
     *
     * @throws IOException if the directory is locked or already contains data
     */
    @SuppressWarnings("resource") // the returned directory owns the lock
    static DataDirectory create(
            Path directory, MemberIdentity identity, StoppedDirectory.DatabaseSupplier databaseSupplier)
            throws IOException {
        Path root = checkedAbsolutePath(directory);
        DurableFile.createDataDirectory(root);
        DirectoryLock lock = DirectoryLock.take(root);
        try {
            if (StorePresence.in(root).hasData()) {
                throw new IOException("the directory " + root + " already contains data; use an empty directory");
            }
            checkFormat(root);
            NativeLibraries.unpackWhereAllowed(DataFile.CACHE.in(root));
            DataDirectory made = new DataDirectory(root, lock, identity);
            DurableFile.delete(DataFile.IDENTITY.in(root)); // a lost store may have left it
            made.createSubdirectories();
            databaseSupplier.put(made.database());
            DurableFile.syncDirectoryOf(made.database());
            markFounding(root);
            made.replaceIdentity(identity);
            return made;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Saves the current identity as {@code identity.before-CLUSTERID}, before it is replaced. */
    void saveOldIdentity() throws IOException {
        DurableFile.replace(DataFile.FORMER_IDENTITY.in(root, hex(identity.clusterId())), identity.encode());
    }

    /** Durably replaces the directory's identity with {@code next}. */
    void replaceIdentity(MemberIdentity next) throws IOException {
        IdentityFile.write(root, next);
        identity = next;
    }

    /** Stores the spare copy of the identity. Call it after the member has started, and so has all its Raft files. */
    public void keepSpareIdentity() {
        IdentityFile.keepSpare(root, identity);
    }

    public MemberIdentity identity() {
        return identity;
    }

    public Path root() {
        return root;
    }

    /** Returns the reserve file, a placeholder that is truncated to free space when the disk is full. */
    public SpaceReserve reserve() {
        return new SpaceReserve(root);
    }

    /** Returns the directory of the Raft log and the vote file. */
    public Path raft() {
        return DataFile.RAFT.in(root);
    }

    /** Returns the SQLite file of the key-value store. */
    public Path database() {
        return DataFile.keyValueDatabase(root);
    }

    /** Returns the directory of the SQL database files, which may not exist. */
    public Path sqlDatabases() {
        return DatabaseFiles.sqlDirectory(database());
    }

    /**
     * Returns the directory for snapshots in transit. If this directory is on the same file system as the database, a
     * snapshot is installed by renaming it. The Raft layer empties the directory at startup.
     */
    public Path staging() {
        return DataFile.STAGING.in(root);
    }

    /**
     * Marks this directory as being closed. If this process tries to open the directory before the lock is released,
     * the error says that it is still closing.
     */
    public void closing() {
        lock.closing();
    }

    /** Releases the directory's exclusive lock. Nothing may write to the directory afterwards. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        lock.close();
    }

    static void checkFormat(Path root) throws IOException {
        Path version = DataFile.VERSION.in(root);
        if (!(Files.exists(version) && format(root).matches("quorlite \\d+\n")) && IdentityFile.find(root) != null) {
            log.warn(
                    "{} was corrupt or missing, and is derived from the cluster version again; check the disk",
                    version);
            DurableFile.replace(version, FORMAT);
        }
        if (!Files.exists(version)) {
            if (IdentityFile.exists(root) || StorePresence.hasFiles(DataFile.RAFT.in(root))) {
                throw new IOException("the data directory " + root + " has data in it but no VERSION file");
            }
            DurableFile.replace(version, FORMAT.getBytes(StandardCharsets.US_ASCII));
            return;
        }
        String format = format(root);
        if (!format.equals(FORMAT) && !format.equals(FORMAT_2)) {
            throw new IOException("the data directory " + root + " has the format '" + format.strip()
                    + "'; this version reads '" + FORMAT.strip() + "' and '" + FORMAT_2.strip()
                    + "'. If no newer release has used the directory, delete the corrupt file " + version);
        }
    }

    private static String format(Path root) throws IOException {
        return Files.readString(DataFile.VERSION.in(root), StandardCharsets.ISO_8859_1);
    }

    private static void checkNotRemoved(Path root) throws IOException {
        Path removed = DataFile.REMOVED.in(root);
        if (Files.exists(removed)) {
            throw new RemovedFromClusterException(
                    new String(Files.readAllBytes(removed), StandardCharsets.UTF_8).strip() + ". Its data is still in "
                            + root + "; to join a cluster again, start with an empty directory");
        }
    }

    /**
     * Records that the member was removed from its cluster, so that the directory can no longer be opened.
     *
     * @param how how the member learned of its removal
     */
    public synchronized void markRemoved(String how) {
        if (closed) {
            return; // another process may own the directory by now; the peers reject this member anyway
        }
        try {
            DurableFile.replace(DataFile.REMOVED.in(root), (how + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            log.error(
                    "cannot mark the data directory {} as removed from the cluster; the member can still"
                            + " start, but the other members will reject it",
                    root,
                    e);
        }
    }

    private static void markFounding(Path root) throws IOException {
        DurableFile.replace(DataFile.FOUNDING.in(root), new byte[0]);
    }

    /**
     * Returns whether this member is one of a new cluster's initial members and has not yet seen the cluster set its
     * cluster version. That version is the release whose features all members may use.
     */
    public boolean isFounding() {
        return founding;
    }

    /** Returns {@link #isFounding()} for a directory that is not open. */
    public static boolean isFounding(Path root) {
        return DataFile.FOUNDING.existsIn(root);
    }

    /** Returns whether this member has seen the cluster store its version. */
    public boolean hasClusterVersion() {
        return beyondFormat1;
    }

    /** Records that the cluster has stored its version. The first release can no longer open the directory. */
    public synchronized void clusterVersionSet() {
        if (closed || (!founding && beyondFormat1)) {
            return;
        }
        founding = false;
        beyondFormat1 = true;
        try {
            DurableFile.replace(DataFile.VERSION.in(root), FORMAT_2.getBytes(StandardCharsets.US_ASCII));
            Files.deleteIfExists(DataFile.FOUNDING.in(root));
        } catch (IOException e) {
            log.warn(
                    "cannot record the cluster version in the data directory {}; this is retried at the next start",
                    root,
                    e);
        }
    }

    private static MemberIdentity identify(Path root, MemberIdentity configured, MemberSettings settings)
            throws IOException {
        Path file = DataFile.IDENTITY.in(root);
        if (!Files.exists(file)) {
            if (StorePresence.in(root).hasData()) {
                throw new IOException("the data directory " + root + " has data in it but no identity file");
            }
            configured.self(); // throws for a joining member without an address, before an identity is stored
            if (settings.invitation() == null) {
                markFounding(root);
            }
            DurableFile.replace(file, configured.encode());
            return configured;
        }
        MemberIdentity stored = MemberIdentity.decode(Files.readAllBytes(file));
        requireSame(root, "cluster token", stored.clusterToken(), configured.clusterToken());
        requireSame(root, "member name", stored.name(), configured.name());
        if (!settings.peers().isEmpty()) {
            // if no peers are configured, the peers in the identity file are used unchecked
            if (!hasMovedTo(stored, settings.peers())) {
                requireSame(root, "cluster", describeCluster(stored), describeCluster(configured));
                requireSame(root, "member id", hex(stored.memberId()), hex(configured.memberId()));
            }
        } else if (settings.invitation() != null) {
            requireSame(root, "cluster", hex(stored.clusterId()), hex(configured.clusterId()));
            requireSame(root, "member id", hex(stored.memberId()), hex(configured.memberId()));
        }
        return withAdvertisedAddress(file, stored, settings.advertised());
    }

    /**
     * Returns whether {@code peers} are the stored initial members after {@link StoppedDirectory#move}. After such an
     * address change, the members' IDs can no longer be derived from their addresses.
     */
    private static boolean hasMovedTo(MemberIdentity stored, List<Member> peers) {
        return peers.size() > 1
                && peers.size() == stored.initialMembers().size()
                && peers.stream()
                        .allMatch(peer -> stored.initialMembers().stream()
                                .anyMatch(member -> member.name().equals(peer.name())
                                        && member.peerAddress().equals(peer.peerAddress())
                                        && (peer.id() == 0 || peer.id() == member.id())));
    }

    /**
     * Stores a changed advertised address in the identity file, so that it also applies to later starts that do not
     * configure one.
     */
    private static MemberIdentity withAdvertisedAddress(
            Path file, MemberIdentity stored, @Nullable PeerAddress advertised) throws IOException {
        if (advertised == null || advertised.equals(stored.address())) {
            return stored;
        }
        MemberIdentity addressed = stored.withAddress(advertised);
        DurableFile.replace(file, addressed.encode());
        return addressed;
    }

    private static void requireSame(Path root, String what, String stored, String configured) throws IOException {
        if (!stored.equals(configured)) {
            throw new IOException("the data directory " + root + " belongs to another " + what
                    + ": the stored value is " + stored + ", but the configured value is " + configured);
        }
    }

    private static String describeCluster(MemberIdentity identity) {
        return hex(identity.clusterId()) + " with initial members "
                + identity.initialMembers().stream()
                        .map(member -> member.name() + "=" + member.peerAddress())
                        .toList();
    }

    private static String hex(long id) {
        return MemberIdentity.hex(id);
    }

    private void createSubdirectories() throws IOException {
        makePrivate(raft());
        makePrivate(DataFile.DATABASES.in(root));
        makePrivate(staging());
        DurableFile.syncDirectory(root);
    }

    /**
     * Creates a directory if needed and restricts it to its owner. Also corrects the permissions of directories that
     * older versions created.
     */
    static void makePrivate(Path directory) throws IOException {
        DurableFile.makePrivateDirectory(directory);
        FileModes.set(directory, "rwx------");
    }

    /** Returns whether {@code VERSION} has the format that only a running member writes. */
    static boolean hasSecondFormat(Path root) {
        try {
            return format(root).equals(FORMAT_2);
        } catch (IOException missing) {
            return false;
        }
    }
}
