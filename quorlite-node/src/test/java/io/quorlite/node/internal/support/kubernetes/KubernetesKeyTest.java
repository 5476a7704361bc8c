package io.quorlite.node.internal.support.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubernetesKeyTest {
    /** Keys as a kube-apiserver writes them. */
    @ParameterizedTest
    @CsvSource({
        "/registry/pods/default/web-0,                       pods,                                default, web-0",
        "/registry/namespaces/demo,                          namespaces,                          ,        demo",
        "/registry/minions/node-1,                           nodes,                               ,        node-1",
        "/registry/services/specs/default/kubernetes,        services,                            default, kubernetes",
        "/registry/services/endpoints/default/kubernetes,    endpoints,                           default, kubernetes",
        "/registry/clusterroles/system:node,                 clusterroles,                        ,        system:node",
        "/registry/apiregistration.k8s.io/apiservices/v1.,   apiservices.apiregistration.k8s.io,  ,        v1.",
        "/registry/example.com/widgets/demo/w1,              widgets.example.com,                 demo,    w1",
        "/registry/serving.knative.dev/services/demo/s,      services.serving.knative.dev,        demo,    s",
        "/registry/events/demo/e1.18ea23483d78837b,          events,                              demo,   "
                + " e1.18ea23483d78837b",
        "/registry/pods,                                     pods,                                ,        ",
        "compact_rev_key,                                    ,                                    ,        ",
        "/registry/,                                         ,                                    ,        ",
    })
    void parsesResourceNamespaceAndName(
            String key, @Nullable String resource, @Nullable String namespace, @Nullable String name) {
        KubernetesKey expected = resource == null ? null : new KubernetesKey(resource, namespace, name);

        assertThat(KubernetesKey.of(key)).isEqualTo(expected);
    }
}
