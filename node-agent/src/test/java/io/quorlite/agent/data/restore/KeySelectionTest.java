package io.quorlite.agent.data.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeySelectionTest {
    @ParameterizedTest
    @CsvSource({
        "shop, /registry/namespaces/shop, true",
        "shop, /registry/pods/shop/web, true",
        "shop, /registry/services/specs/shop/web, true",
        "shop, /registry/services/endpoints/shop/web, true",
        "shop, /registry/example.com/widgets/shop/w, true",
        "shop, /registry/roles/shop/system:a.b, true",
        "shop, /registry/pods/shop2/web, false",
        "shop, /registry/namespaces/shop2, false",
        "shop, /registry/pods/other/shop, false",
        "shop, /registry/clusterroles/shop, false",
        "shop, /registry/minions/shop, false",
        "shop, /registry/example.com/gadgets/shop, false",
        "shop, /registry/example.com/namespaces/shop, false",
        "shop, /registry/configmaps/namespaces/shop, false",
        "shop, /registry/services/specs/other/shop, false",
        "shop, /registry2/pods/shop/web, false",
        "shop, /registry/tenant/pods/shop/web, false",
        "shop, /registry//, false",
        "pods, /registry/tenant/pods/shop/web, false",
        "specs, /registry/services/specs/shop/web, false",
        "specs, /registry/services/specs/specs/web, true",
        "gadgets, /registry/example.com/gadgets/g, false",
        "customresourcedefinitions, /registry/apiextensions.k8s.io/customresourcedefinitions/a.b.c, false"
    })
    void namespaceCoversOnlyItsOwnObjects(String namespace, String key, boolean covered) {
        KeySelection selection = new KeySelection(List.of(), List.of(namespace), List.of("/registry/"), Set.of());

        assertThat(selection.contains(Bytes.utf8(key))).isEqualTo(covered);
    }

    @Test
    void scansOverlappingPrefixesOnce() {
        List<Bytes> prefixes = Stream.of("/b/x", "/registry/pods/", "/b", "/c")
                .map(Bytes::utf8)
                .toList();

        assertThat(new KeySelection(prefixes, List.of("shop"), List.of("/registry/"), Set.of()).scannedPrefixes())
                .containsExactly(Bytes.utf8("/b"), Bytes.utf8("/c"), Bytes.utf8("/registry/"));
    }
}
