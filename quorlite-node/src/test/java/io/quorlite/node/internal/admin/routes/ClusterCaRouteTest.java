package io.quorlite.node.internal.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.cluster.pki.MemoryRecords;
import io.quorlite.node.internal.support.error.AgentException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ClusterCaRouteTest {
    private static final String CA = "{\"format\":1}";

    private final ClusterCaRoute route =
            new ClusterCaRoute(new MemoryRecords(), () -> CA.getBytes(StandardCharsets.UTF_8));

    @ParameterizedTest
    @EnumSource(names = {"LOCAL", "ADMIN"})
    void exportsToAdmins(AdminCaller.Kind kind) throws Exception {
        assertThat(route.export(request(kind))).isEqualTo(AdminReply.json(200, CA));
    }

    @ParameterizedTest
    @EnumSource(
            names = {"LOCAL", "ADMIN"},
            mode = EnumSource.Mode.EXCLUDE)
    void rejectsAllOtherCallersIncludingNodes(AdminCaller.Kind kind) {
        assertThatThrownBy(() -> route.export(request(kind)))
                .isInstanceOf(AgentException.class)
                .hasMessageContaining("requires an admin certificate");
    }

    private static AdminRequest request(AdminCaller.Kind kind) {
        return new AdminRequest(
                "POST", ClusterCaRoute.PATH, Map.of(), Map.of(), "", new AdminCaller(kind, "name", "127.0.0.1"), "");
    }
}
