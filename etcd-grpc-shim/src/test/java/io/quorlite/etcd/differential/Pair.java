package io.quorlite.etcd.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.ServerHostSettings;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.auth.TokenSettings;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Quorlite server and a real etcd that start empty and receive the same requests. */
final class Pair implements AutoCloseable {
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[] {0});

    private final RealEtcd realEtcd;
    private final MemberStore store;
    private final RunningServer server;
    private final Peer etcd;
    private final Peer ours;
    private final ExecutorService other = Executors.newSingleThreadExecutor();
    private final Set<Long> granted = new TreeSet<>();
    /**
     * Revisions whose transaction deletes a key and puts it again, at which the test must not compact. etcd 3.5 allows
     * such a put after a delete that extends to the end of the key space. A compaction at exactly that revision keeps
     * the tombstone and drops the put, and the next read of the key crashes etcd.
     */
    private final Set<Long> lostByCompaction = new HashSet<>();
    /** Whether a watch may still be catching up on past revisions. */
    private boolean catchingUp;

    private WatchCreateRequest firstChange = WatchCreateRequest.getDefaultInstance();

    /**
     * Starts both servers.
     *
     * @param settings additional command-line options of etcd
     */
    Pair(Path folder, String... settings) throws IOException, InterruptedException {
        realEtcd = RealEtcd.start(folder.resolve("etcd"), settings);
        int port = FreePorts.drawOne();
        store = MemberStore.open(DatastoreConfig.builder(folder.resolve("quorlite"))
                .clientUrls(List.of("http://127.0.0.1:" + port))
                .build());
        server = RunningServer.start(
                store.direct(),
                EtcdServerConfig.builder().listen("127.0.0.1", port).build(),
                ServerHostSettings.DEFAULT.withAccess(
                        new AccessConfig(TokenSettings.SIMPLE, 4, AccessConfig::commonName, false)));
        etcd = new Peer("etcd", realEtcd.port());
        ours = new Peer("quorlite", server.port());
        ours.awaitReady(30);
    }

    /** Returns whether etcd has exited, in which case a difference says nothing about Quorlite. */
    boolean etcdHasEnded() throws InterruptedException {
        return realEtcd.hasExited();
    }

    /** Describes how etcd exited. */
    String etcdEnding() throws IOException {
        return realEtcd.exitDescription();
    }

    Peer etcd() {
        return etcd;
    }

    Peer ours() {
        return ours;
    }

    /** Returns Quorlite's revision, which equals etcd's as long as both received the same requests. */
    long revision() {
        return store.revision();
    }

    int etcdPort() {
        return realEtcd.port();
    }

    int ourPort() {
        return server.port();
    }

    /**
     * Deletes all keys and leases, then runs the steps on both servers. Returns the first difference with the preceding
     * steps, or an empty string if there is none.
     */
    String difference(List<Step> steps) throws InterruptedException {
        StringBuilder story = new StringBuilder();
        empty();
        try (WatchTranscript theirs = new WatchTranscript(etcd);
                WatchTranscript mine = new WatchTranscript(ours)) {
            theirs.awaitCreations();
            mine.awaitCreations();
            for (Step step : steps) {
                String difference = take(step, theirs, mine, story);
                if (!difference.isEmpty()) {
                    return story + difference;
                }
            }
            return watchDifference(theirs, mine, story);
        }
    }

    private String take(Step step, WatchTranscript theirs, WatchTranscript mine, StringBuilder story)
            throws InterruptedException {
        if (step instanceof Step.Call call) {
            Message request = call.request().apply(ours.revision());
            if (request instanceof CompactionRequest compaction) {
                if (lostByCompaction.contains(compaction.getRevision())) {
                    return "";
                }
                awaitCaughtUp(theirs, mine); // a compaction would drop events that a lagging watch has not received
            } else if (request instanceof LeaseGrantRequest grant) {
                granted.add(grant.getID());
            }
            return both(request, story);
        }
        if (step instanceof Step.Watch watch) {
            var request = watch.request().apply(ours.revision());
            story.append("watch ").append(line(request)).append('\n');
            catchingUp |= request.getStartRevision() != 0;
            theirs.create(request);
            mine.create(request);
            theirs.awaitCreations();
            mine.awaitCreations();
        } else if (step instanceof Step.CancelWatch cancel) {
            story.append("cancel watch ").append(cancel.watchId()).append('\n');
            awaitCaughtUp(theirs, mine); // a cancellation would drop events that a lagging watch has not received
            theirs.cancel(cancel.watchId());
            mine.cancel(cancel.watchId());
            // Wait until both servers have processed the cancellation, so that the watch receives no later writes.
            theirs.create(marker());
            mine.create(marker());
            theirs.awaitCreations();
            mine.awaitCreations();
        }
        return "";
    }

    /**
     * Returns a watch on a key that is never written. Its creation response shows that all earlier requests on the
     * stream were processed.
     */
    private static WatchCreateRequest marker() {
        return WatchCreateRequest.newBuilder().setKey(Steps.key("zz/marker")).build();
    }

    private String both(Message request, StringBuilder story) {
        boolean deletesAndPuts = request instanceof TxnRequest txn && deletes(txn) && puts(txn);
        Map<Bytes, Long> before = deletesAndPuts ? created() : Map.of();
        CompletableFuture<String> theirs = CompletableFuture.supplyAsync(() -> etcd.call(request), other);
        String actual = ours.call(request);
        String expected = theirs.join();
        if (deletesAndPuts) {
            long revision = ours.revision();
            created().forEach((key, created) -> {
                if (created == revision && before.getOrDefault(key, revision) < revision) {
                    lostByCompaction.add(revision);
                }
            });
        }
        story.append(request.getClass().getSimpleName())
                .append(' ')
                .append(line(request))
                .append('\n');
        return expected.equals(actual) ? "" : "etcd:\n" + expected + "\nquorlite:\n" + actual + "\n";
    }

    /** Returns the create revision of each live key in Quorlite. */
    private Map<Bytes, Long> created() {
        return store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE).join().kvs().stream()
                .collect(Collectors.toMap(KeyValue::key, KeyValue::createRevision));
    }

    private static boolean deletes(TxnRequest txn) {
        return operations(txn)
                .anyMatch(op -> op.hasRequestDeleteRange() || op.hasRequestTxn() && deletes(op.getRequestTxn()));
    }

    private static boolean puts(TxnRequest txn) {
        return operations(txn).anyMatch(op -> op.hasRequestPut() || op.hasRequestTxn() && puts(op.getRequestTxn()));
    }

    private static Stream<RequestOp> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
    }

    private String watchDifference(WatchTranscript theirs, WatchTranscript mine, StringBuilder story)
            throws InterruptedException {
        String difference = both(
                PutRequest.newBuilder()
                        .setKey(Steps.key(WatchTranscript.sentinelKey()))
                        .build(),
                story);
        if (!difference.isEmpty()) {
            return story + difference;
        }
        theirs.awaitSentinel();
        mine.awaitSentinel();
        return settle(theirs, mine)
                ? ""
                : story + "etcd's watches:\n" + theirs.text() + "\nquorlite's:\n" + mine.text();
    }

    private void awaitCaughtUp(WatchTranscript theirs, WatchTranscript mine) throws InterruptedException {
        if (catchingUp) {
            theirs.awaitCaughtUp(firstChange);
            mine.awaitCaughtUp(firstChange);
            if (!theirs.text().equals(mine.text())) {
                // etcd serves the watches of one sync round in any order, but finishes them all before the next round.
                theirs.awaitCaughtUp(firstChange);
                mine.awaitCaughtUp(firstChange);
            }
            catchingUp = false;
        }
    }

    /** Waits until both transcripts are equal, because a watch may still be catching up. Returns false on timeout. */
    private static boolean settle(WatchTranscript theirs, WatchTranscript mine) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!theirs.text().equals(mine.text())) {
            if (System.nanoTime() > deadlineNanos) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(2);
        }
        return true;
    }

    private void empty() {
        for (Peer peer : List.of(etcd, ours)) {
            for (long lease : granted) {
                peer.call(LeaseRevokeRequest.newBuilder().setID(lease).build());
            }
            peer.call(DeleteRangeRequest.newBuilder()
                    .setKey(EVERYTHING)
                    .setRangeEnd(EVERYTHING)
                    .build());
            peer.call(PutRequest.newBuilder().setKey(Steps.key("zz/first")).build());
        }
        granted.clear();
        firstChange = WatchCreateRequest.newBuilder()
                .setKey(Steps.key("zz/first"))
                .setStartRevision(ours.revision())
                .build();
        catchingUp = false;
    }

    private static String line(Message message) {
        return TextFormat.printer().emittingSingleLine(true).printToString(message);
    }

    @Override
    public void close() {
        other.shutdownNow();
        ours.close();
        etcd.close();
        server.close();
        store.close();
        realEtcd.close();
    }
}
