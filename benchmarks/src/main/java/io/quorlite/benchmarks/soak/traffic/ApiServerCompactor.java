package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.TxnResponse;
import java.util.List;

/**
 * Compacts as kube-apiserver does. In each cycle it updates the key {@code compact_rev_key} with a compare-and-swap on
 * the key's version, and then compacts up to the revision that it saw in the previous cycle. Not thread-safe.
 */
final class ApiServerCompactor {
    private static final String KEY = "compact_rev_key";

    private final List<MemberClient> apis;
    private final WatchChecker watchChecker;
    private int nextMember;
    private long version;
    private long revisionBefore;
    private long compacted;

    ApiServerCompactor(List<MemberClient> apis, WatchChecker watchChecker) {
        this.apis = apis;
        this.watchChecker = watchChecker;
    }

    /** Runs one compaction cycle and returns the number of requests made. */
    int next() {
        nextMember++;
        TxnResponse response = updateCompactKey();
        version = response.getSucceeded()
                ? version + 1
                : response.getResponses(0).getResponseRange().getKvs(0).getVersion();
        // Do not compact past the slowest watch: a restarted member may lag by more than one cycle, and its watches
        // must be able to resume.
        long revision = Math.min(revisionBefore, watchChecker.reportedByAll());
        revisionBefore = response.getHeader().getRevision();
        if (revision <= compacted) {
            return 1;
        }
        var unused = api().kv()
                .compact(CompactionRequest.newBuilder().setRevision(revision).build());
        compacted = revision;
        return 2;
    }

    /**
     * Updates {@code compact_rev_key} if its version is still the one last seen, and otherwise reads the key. If a
     * member does not respond, tries the next one. This models a cluster with one kube-apiserver per member, any of
     * which may compact.
     */
    private TxnResponse updateCompactKey() {
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(ApiServerRequests.key(KEY))
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(version))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(ApiServerRequests.key(KEY))
                                .setValue(ByteString.copyFromUtf8(Long.toString(revisionBefore)))))
                .addFailure(RequestOp.newBuilder().setRequestRange(ApiServerRequests.get(KEY)))
                .build();
        for (int others = apis.size() - 1; ; others--) {
            try {
                return api().kv().txn(request);
            } catch (StatusRuntimeException e) {
                if (others == 0 || !ExpectedErrors.isUnavailable(e.getStatus())) {
                    throw e;
                }
                nextMember++;
            }
        }
    }

    private MemberClient api() {
        return apis.get(nextMember % apis.size());
    }
}
