package io.quorlite.etcd.internal.service;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.health.HealthCheckRequest;
import io.quorlite.etcd.proto.health.HealthCheckResponse;
import io.quorlite.etcd.proto.health.HealthCheckResponse.ServingStatus;
import io.quorlite.etcd.proto.health.HealthGrpc;
import io.quorlite.etcd.proto.health.HealthListRequest;
import io.quorlite.etcd.proto.health.HealthListResponse;

/**
 * The gRPC health service. Reports the server as SERVING whenever it can respond; individual services have no status.
 */
public final class HealthService extends HealthGrpc.HealthImplBase {
    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
        if (!request.getService().isEmpty()) {
            client.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
            return;
        }
        client.onNext(response(ServingStatus.SERVING));
        client.onCompleted();
    }

    @Override
    public void list(HealthListRequest request, StreamObserver<HealthListResponse> client) {
        client.onNext(HealthListResponse.newBuilder()
                .putStatuses("", response(ServingStatus.SERVING))
                .build());
        client.onCompleted();
    }

    /**
     * Sends the health status once and keeps the stream open, because the status does not change until the server
     * stops.
     */
    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
        client.onNext(response(request.getService().isEmpty() ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN));
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }
}
