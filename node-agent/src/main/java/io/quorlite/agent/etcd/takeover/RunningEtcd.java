package io.quorlite.agent.etcd.takeover;

import io.quorlite.agent.etcd.peer.PeerClient;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.etcdformat.EtcdContents;
import io.quorlite.internal.etcdformat.EtcdReader;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.storage.directory.PreparedDirectory;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The checks of a takeover that are possible while etcd still runs. They change nothing. Each returns a finding, or
 * throws an {@link IOException} that says why the takeover would fail. Not thread-safe.
 *
 * <p>etcd reuses the pages of its database while they are read, which makes a read fail. Reads are therefore repeated.
 */
public final class RunningEtcd {
    private static final int READS_MAX = 5;
    private static final Pattern VERSION = Pattern.compile("\"etcdserver\":\\s*\"((\\d+\\.\\d+)[^\"]*)\"");

    private final EtcdDirectory etcd;
    private final EtcdSetup setup;

    public RunningEtcd(Path directory, EtcdSetup setup) {
        this.etcd = setup.directory(directory);
        this.setup = setup;
    }

    /** A member of etcd's cluster, with its first peer URL. */
    public record Peer(String name, String url, boolean participant) {
        public PeerAddress address() {
            return EtcdMember.address(url);
        }
    }

    /** Checks that etcd's files exist, and that Quorlite has no data beside them. */
    public String files() throws IOException {
        if (PreparedDirectory.isCommitted(etcd.root())) {
            throw new IOException(etcd.root() + " already has data of Quorlite");
        }
        if (!etcd.hasDatabase()) {
            throw new IOException("there is no database of etcd at " + etcd.database()
                    + ", or this user cannot read it; use etcd's --data-dir, user and working directory");
        }
        if (!etcd.hasWal()) {
            throw new IOException("there is no WAL in " + etcd.wal() + "; pass the --wal-dir that etcd uses");
        }
        if (!Files.isWritable(etcd.root())) {
            throw new IOException("this user cannot write to " + etcd.root());
        }
        return etcd.database() + ", " + Sizes.format(Files.size(etcd.database()));
    }

    /**
     * Returns the members, after checking that the list in the database, which a takeover uses, is that of the running
     * etcd. Before 3.6, etcd relies on the list in its v2 store, and some versions let the database's copy go stale.
     *
     * @param ownUrls this member's peer URLs, which the database may lack
     */
    public List<Peer> members(List<String> ownUrls, PeerClient client) throws IOException {
        List<EtcdMember> stored = storedMembers();
        List<EtcdMember> running = Stream.concat(
                        ownUrls.stream(), stored.stream().flatMap(member -> member.peerUrls().stream()))
                .flatMap(url -> membersAt(url, client).stream())
                .filter(list ->
                        list.stream().anyMatch(member -> stored.stream().anyMatch(known -> known.id() == member.id())))
                .findFirst()
                .orElse(stored);
        if (!raftAttributes(stored).equals(raftAttributes(running))) {
            throw new IOException("etcd's database lists " + raftAttributes(stored) + ", but the running etcd has "
                    + raftAttributes(running) + "; " + EtcdMember.REPAIR_LIST + ", and run the check again");
        }
        return running.stream()
                .map(member -> new Peer(member.label(), member.peerUrls().get(0), member.isParticipant()))
                .toList();
    }

    private static List<String> raftAttributes(List<EtcdMember> members) {
        return members.stream().map(EtcdMember::raftAttributes).sorted().toList();
    }

    /** Returns nothing if no etcd responds, which {@link #peer} reports. */
    private static Optional<List<EtcdMember>> membersAt(String url, PeerClient client) {
        try (PeerClient.Response response = client.get(EtcdMember.address(url), "/members")) {
            return Optional.of(EtcdMember.parseResponse(response.text()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private List<EtcdMember> storedMembers() throws IOException {
        for (int read = 1; ; read++) {
            try (EtcdReader data = EtcdReader.openDatabase(etcd.database())) {
                if (EtcdContents.hasCorruptAlarm(data)) {
                    throw new IOException(Completeness.CORRUPT_ALARM + "; " + Completeness.CORRUPT_ALARM_REMEDY);
                }
                var unusedButConvertible = data.users();
                return EtcdMember.parse(EtcdContents.members(data), EtcdContents.confState(data));
            } catch (DamagedBackupException e) {
                if (read == READS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Checks that the disk can hold the converted database and, if there are peers, a copy of a peer's database. */
    public String space(boolean hasPeers) throws IOException {
        long needed = Files.size(etcd.database()) * (hasPeers ? 2 : 1);
        long free = Files.getFileStore(etcd.root()).getUsableSpace();
        String sizes = "about " + Sizes.format(needed) + " needed, " + Sizes.format(free) + " free";
        if (free < needed) {
            throw new IOException(sizes + "; free some space, or run 'etcdctl defrag'");
        }
        return sizes;
    }

    /**
     * Checks that the key index fits in this process's heap. If the running etcd's writes make every read of its
     * database fail partway, the check uses the partial size as a lower bound.
     */
    public String heap() throws IOException {
        long largest = 0;
        String problem = null;
        for (int read = 0; read < READS_MAX; read++) {
            long[] bytes = {0};
            try (EtcdReader data = EtcdReader.openDatabase(etcd.database())) {
                var unused = EtcdSnapshot.countIndexBytes(data, each -> bytes[0] += each);
                problem = null;
            } catch (DamagedBackupException e) {
                problem = e.getMessage();
            }
            largest = Math.max(largest, bytes[0]);
            if (problem == null) {
                break;
            }
        }
        long limit = HeapLimits.ofThisProcess().indexBytes();
        String sizes = "the key index needs " + (problem == null ? "" : "at least ") + Sizes.format(largest)
                + ", and the heap allows " + Sizes.format(limit);
        if (largest > limit) {
            throw new IOException(sizes + "; set NODE_AGENT_HEAP=" + HeapLimits.heapFor(largest));
        }
        return problem == null
                ? sizes
                : sizes + "; the database could not be read to its end, probably because etcd is writing (" + problem
                        + ")";
    }

    /**
     * Checks that a member responds to this member's peer certificate, and runs a supported etcd.
     *
     * @param alone whether the cluster has no other member, so that a takeover needs no peer port
     */
    public String peer(Peer member, PeerClient client, boolean alone) throws IOException {
        if (!alone && member.url().startsWith("https://") != setup.peersUseTls()) {
            throw new IOException(member.url()
                    + " has another scheme than --listen-peer-urls; all peer URLs must be http, or all https");
        }
        String response;
        try (PeerClient.Response version = client.get(member.address(), "/version")) {
            response = version.text();
        } catch (IOException e) {
            String problem = member.url() + ": " + ErrorTranslator.describe(e);
            if (alone) {
                return "the only member";
            }
            if (member.participant()) {
                throw new IOException(problem + "; every voter must take part, so repair or remove this one first"
                        + ". If etcd has no quorum, restart its most up-to-date member once with --force-new-cluster");
            }
            return problem + "; it can join later";
        }
        Matcher version = VERSION.matcher(response);
        if (!version.find() || !version.group(2).matches("3\\.[567]")) {
            throw new IOException(member.url() + " does not run etcd 3.5 to 3.7; upgrade etcd first, or use '"
                    + Step.of("import") + "'");
        }
        return "etcd " + version.group(1) + " at " + member.url();
    }
}
