package io.quorlite.agent.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests finding a process's systemd service from its cgroups. */
class SupervisorTest {
    @Test
    void detectsServiceButNotLoginSession() {
        assertThat(Supervisor.service(List.of("0::/system.slice/store.service")))
                .contains("store.service");
        assertThat(Supervisor.service(List.of("4:memory:/", "1:name=systemd:/system.slice/store.service", "0::/")))
                .contains("store.service");
        assertThat(Supervisor.service(List.of("0::/user.slice/user-1000.slice/user@1000.service/app.slice/a.scope")))
                .isEmpty();
        assertThat(Supervisor.service(List.of("0::/"))).isEmpty();
    }
}
