package io.quorlite.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.quorlite.etcd.internal.service.HealthService;
import io.quorlite.etcd.proto.election.ElectionGrpc;
import io.quorlite.etcd.proto.health.HealthGrpc;
import io.quorlite.etcd.proto.lock.LockGrpc;
import io.quorlite.etcd.proto.rpc.AuthGrpc;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LazyServiceTest {
    static Stream<ServiceDescriptor> services() {
        return Stream.of(
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                LockGrpc.getServiceDescriptor(),
                ElectionGrpc.getServiceDescriptor(),
                HealthGrpc.getServiceDescriptor(),
                ServerReflectionGrpc.getServiceDescriptor(),
                io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServiceDescriptor());
    }

    /** Every streaming method that is added to a {@code .proto} file needs an entry in the table of LazyService. */
    @ParameterizedTest
    @MethodSource("services")
    void declaresSameMethodsAsGeneratedService(ServiceDescriptor generated) {
        ServiceDescriptor late = new LazyService(generated.getName(), () -> {
                    throw new AssertionError("it is not called yet");
                })
                .bindService()
                .getServiceDescriptor();

        assertThat(types(late)).isEqualTo(types(generated));
    }

    private static Map<String, MethodDescriptor.MethodType> types(ServiceDescriptor service) {
        return service.getMethods().stream()
                .collect(Collectors.toMap(MethodDescriptor::getFullMethodName, MethodDescriptor::getType));
    }

    @Test
    void bindsLazilyOnceAndExposesSchema() {
        AtomicInteger bound = new AtomicInteger();
        BindableService health = () -> {
            bound.incrementAndGet();
            return new HealthService().bindService();
        };
        ServerServiceDefinition late = new LazyService("grpc.health.v1.Health", health).bindService();
        ServerMethodDefinition<?, ?> check = late.getMethod("grpc.health.v1.Health/Check");

        assertThat(bound).hasValue(0);
        assertThat(late.getServiceDescriptor().getSchemaDescriptor())
                .isInstanceOfSatisfying(
                        ProtoFileDescriptorSupplier.class,
                        schema -> assertThat(schema.getFileDescriptor().getPackage())
                                .isEqualTo("grpc.health.v1"));
        assertThat(check.getMethodDescriptor().getSchemaDescriptor())
                .isInstanceOfSatisfying(
                        ProtoMethodDescriptorSupplier.class,
                        schema -> assertThat(schema.getMethodDescriptor().getName())
                                .isEqualTo("Check"));
        assertThat(bound).hasValue(1);
    }
}
