package io.quorlite.etcd.internal.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.proto.rpc.AlarmRequest;
import io.quorlite.etcd.proto.rpc.AlarmResponse;
import io.quorlite.etcd.proto.rpc.DefragmentRequest;
import io.quorlite.etcd.proto.rpc.DefragmentResponse;
import io.quorlite.etcd.proto.rpc.DowngradeInfo;
import io.quorlite.etcd.proto.rpc.DowngradeRequest;
import io.quorlite.etcd.proto.rpc.DowngradeResponse;
import io.quorlite.etcd.proto.rpc.HashKVRequest;
import io.quorlite.etcd.proto.rpc.HashKVResponse;
import io.quorlite.etcd.proto.rpc.HashRequest;
import io.quorlite.etcd.proto.rpc.HashResponse;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.MoveLeaderRequest;
import io.quorlite.etcd.proto.rpc.MoveLeaderResponse;
import io.quorlite.etcd.proto.rpc.SnapshotRequest;
import io.quorlite.etcd.proto.rpc.SnapshotResponse;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import io.quorlite.internal.support.Futures;
import io.quorlite.replication.ReplicationStatus;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * etcd's Maintenance service: status, hashes, snapshots, alarms, defragmentation and leadership transfer. Thread-safe.
 */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    /**
     * The maximum number of threads that stream snapshots to clients. Clients rarely reach this limit, because the
     * store allows fewer concurrent snapshots and rejects further requests first.
     */
    private static final int SNAPSHOT_THREADS_MAX = 4;

    /** The time limit of one Defragment call. The next call continues any remaining work. */
    private static final Duration DEFRAGMENT_MAX = Duration.ofHours(1);

    private static final Duration SNAPSHOT_IDLE_TIMEOUT = Duration.ofMinutes(1);

    private static final Status NOT_LEADER = Status.FAILED_PRECONDITION.withDescription("etcdserver: not leader");
    private static final Status BAD_TRANSFEREE =
            Status.FAILED_PRECONDITION.withDescription("etcdserver: bad leader transferee");
    private static final Status TRANSFER_TIMEOUT =
            Status.UNKNOWN.withDescription("etcdserver: request timed out, leader transfer took too long");

    private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+([-+].*)?)?");
    private static final Status BAD_VERSION_FORMAT =
            Status.INVALID_ARGUMENT.withDescription("etcdserver: wrong downgrade target version format");
    private static final Status BAD_TARGET_VERSION =
            Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid downgrade target version");

    private final MemberStore store;
    private final ProtoMapper mapper;
    private final EtcdServerConfig config;
    private final AlarmService alarms;
    private final ReportedHashes hashes = new ReportedHashes();
    private final ThreadPoolExecutor snapshots = new ThreadPoolExecutor(
            0,
            SNAPSHOT_THREADS_MAX,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new DefaultThreadFactory("etcd-snapshot", true));

    public MaintenanceService(
            MemberStore store, AuthInterceptor authInterceptor, ProtoMapper mapper, EtcdServerConfig config) {
        this.store = store;
        this.mapper = mapper;
        this.config = config;
        this.alarms = new AlarmService(store, authInterceptor, mapper);
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> client) {
        StatusMapper.REPLIES.send(client, () -> CompletableFuture.completedFuture(store.status()), this::status);
    }

    @Override
    public void hash(HashRequest request, StreamObserver<HashResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> store.hash(0),
                result -> HashResponse.newBuilder()
                        .setHeader(mapper.header(result.currentRevision()))
                        .setHash(ReportedHashes.nonZero(result.hash()))
                        .build());
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> store.hash(request.getRevision()),
                computed -> hashKv(hashes.report(request.getRevision(), computed)));
    }

    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> client) {
        alarms.handle(request, client);
    }

    /** Transfers leadership, and responds after the target has become the leader. */
    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> {
                    if (!store.status().replication().isLeader()) {
                        throw NOT_LEADER.asRuntimeException();
                    }
                    if (store.members().stream()
                            .noneMatch(member -> member.id() == request.getTargetID() && !member.learner())) {
                        throw BAD_TRANSFEREE.asRuntimeException();
                    }
                    return store.transferLeadership(request.getTargetID()).exceptionally(failure -> {
                        throw transferFailure(failure).asRuntimeException();
                    });
                },
                done -> MoveLeaderResponse.getDefaultInstance());
    }

    /**
     * Maps a failed leadership transfer to etcd's gRPC status. An unreachable target member gets the same error as an
     * unknown member.
     */
    private static Status transferFailure(Throwable failure) {
        DatastoreException.Kind kind =
                Futures.unwrap(failure) instanceof DatastoreException refused ? refused.kind() : null;
        return kind == DatastoreException.Kind.MEMBERSHIP
                ? BAD_TRANSFEREE
                : kind == DatastoreException.Kind.TIMEOUT ? TRANSFER_TIMEOUT : StatusMapper.of(failure);
    }

    /**
     * Rejects every downgrade, because the data cannot be converted for an older etcd. CANCEL succeeds although no
     * downgrade is in progress, as in etcd 3.6.
     */
    @Override
    public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> client) {
        switch (request.getAction()) {
            case VALIDATE, ENABLE ->
                client.onError(
                        (VERSION.matcher(request.getVersion()).matches() ? BAD_TARGET_VERSION : BAD_VERSION_FORMAT)
                                .asRuntimeException());
            case CANCEL ->
                StatusMapper.REPLIES.send(
                        client,
                        () -> CompletableFuture.completedFuture(store.revision()),
                        revision -> DowngradeResponse.newBuilder()
                                .setHeader(mapper.header(revision))
                                .setVersion(config.clusterVersion().replaceFirst("\\.0$", ""))
                                .build());
            case UNRECOGNIZED ->
                client.onError(Status.UNKNOWN
                        .withDescription("etcdserver: unknown method")
                        .asRuntimeException());
        }
    }

    /**
     * Defragments the database. Unlike in etcd, other requests are not blocked. As in etcd, the work continues if the
     * client disconnects.
     */
    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> client) {
        StatusMapper.REPLIES.send(
                client, () -> store.defragment(DEFRAGMENT_MAX), result -> DefragmentResponse.getDefaultInstance());
    }

    /**
     * Streams a snapshot of the key-value store in etcd's file format, with a hash at the end, so that {@code etcdutl
     * snapshot restore} accepts it.
     */
    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> client) {
        FileStreamer<SnapshotResponse> streamer = new FileStreamer<>(
                (ServerCallStreamObserver<SnapshotResponse>) client, this::snapshotChunk, SNAPSHOT_IDLE_TIMEOUT);
        try {
            snapshots.execute(() -> streamer.send(this::openCurrentSnapshot));
        } catch (RejectedExecutionException full) {
            client.onError(StatusMapper.of(DatastoreException.Kind.OVERLOADED).asRuntimeException());
        }
    }

    /**
     * Unlike etcd, requires a quorum, because the client could not tell that its snapshot lacks acknowledged writes.
     */
    private FileChannel openCurrentSnapshot() throws IOException {
        try {
            var unused = store.checkLinearizable().join();
        } catch (CompletionException e) {
            throw Status.FAILED_PRECONDITION
                    .withDescription("cannot save a snapshot, because this member may lack acknowledged writes: "
                            + Futures.unwrap(e).getMessage() + ". Use a member that has a quorum. To save this member's"
                            + " data anyway, run on its host: " + Step.of("backup create", "--format etcd --stale"))
                    .asRuntimeException();
        }
        return store.openEtcdSnapshot(ReadLevel.LINEARIZABLE);
    }

    private SnapshotResponse snapshotChunk(ByteString part, long remainingBytes) {
        return SnapshotResponse.newBuilder()
                .setRemainingBytes(remainingBytes)
                .setBlob(part)
                .setVersion(config.clusterVersion())
                .build();
    }

    /** Aborts the client snapshot downloads that are in progress. */
    public void stop() {
        snapshots.shutdownNow();
    }

    private StatusResponse status(DatastoreStatus status) {
        ReplicationStatus replication = status.replication();
        StatusResponse.Builder reply = StatusResponse.newBuilder()
                .setHeader(mapper.header(status.revision()))
                .setVersion(config.version())
                .setDbSize(status.databaseBytes())
                .setLeader(replication.leaderId())
                .setRaftIndex(replication.commitIndex())
                .setRaftTerm(replication.term())
                .setRaftAppliedIndex(status.appliedIndex())
                .setDbSizeInUse(status.databaseBytesInUse())
                .setIsLearner(replication.role() == ReplicationStatus.Role.LEARNER)
                .setStorageVersion(config.clusterVersion())
                .setDbSizeQuota(store.quotaBytes())
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
        if (replication.leaderId() == 0) {
            reply.addErrors("etcdserver: no leader");
        }
        return reply.addAllErrors(alarms.descriptions()).build();
    }

    private HashKVResponse hashKv(HashResult result) {
        return HashKVResponse.newBuilder()
                .setHeader(mapper.header(result.currentRevision()))
                .setHash(result.hash())
                .setCompactRevision(result.compactRevision())
                .setHashRevision(result.hashRevision())
                .build();
    }
}
