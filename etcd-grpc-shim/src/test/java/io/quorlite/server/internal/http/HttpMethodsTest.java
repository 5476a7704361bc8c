package io.quorlite.server.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.server.internal.json.JsonForm;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class HttpMethodsTest {
    private static final MethodDescriptor<?, ?> ONE_ANSWER = LeaseGrpc.getLeaseGrantMethod();
    private static final MethodDescriptor<?, ?> MANY_ANSWERS = LeaseGrpc.getLeaseKeepAliveMethod();

    /** A service family that serves the given methods in that order, each under {@code /v3/} and its name. */
    private record Family(List<MethodDescriptor<?, ?>> methods) implements ServiceFamily {
        @Override
        public List<BindableService> services() {
            return List.of(new LeaseGrpc.LeaseImplBase() {});
        }

        @Override
        public Map<String, Probe> probes() {
            return Map.of();
        }

        @Override
        public Map<String, HttpPostMethod> posts() {
            Map<String, HttpPostMethod> posts = new LinkedHashMap<>();
            for (MethodDescriptor<?, ?> method : methods) {
                String name = method.getFullMethodName();
                posts.put("/v3/" + method.getBareMethodName(), new HttpPostMethod(name, new JsonForm(method)));
            }
            return posts;
        }

        @Override
        public Status status(Throwable failure) {
            return Status.fromThrowable(failure);
        }

        @Override
        public void checkStalledClients() {}

        @Override
        public void stop() {}
    }

    /** Both orders are tested, because a family's methods have no defined order. */
    @Test
    void unknownPathGetsErrorInUnaryFormat() {
        for (List<MethodDescriptor<?, ?>> order :
                List.of(List.of(ONE_ANSWER, MANY_ANSWERS), List.of(MANY_ANSWERS, ONE_ANSWER))) {
            Family family = new Family(order);
            HttpMethods methods = new HttpMethods(
                    List.of(family),
                    family.services().stream().map(BindableService::bindService).toList());

            HttpEncoding form = Objects.requireNonNull(methods.encodingForPrefix("/v3/nothing"));

            assertThat(form.errorReply(Status.NOT_FOUND))
                    .isEqualTo(new JsonForm(ONE_ANSWER).errorReply(Status.NOT_FOUND));
        }
        assertThat(new HttpMethods(List.of(), List.of()).encodingForPrefix("/v3/nothing"))
                .isNull();
    }
}
