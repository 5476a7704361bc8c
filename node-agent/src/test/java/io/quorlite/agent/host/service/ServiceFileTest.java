package io.quorlite.agent.host.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.host.config.DataFolder;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that generated service definitions give the node access to everything it needs. */
class ServiceFileTest {
    @Test
    void hidesHomeDirectoriesIfNodeNeedsNone() {
        assertThat(unit("/var/lib/node-agent", "/opt/node-agent/bin/node-agent", null))
                .contains("ProtectHome=true\n", "PrivateTmp=true\n", "ReadWritePaths=/var/lib/node-agent\n")
                .contains("ExecStart=/opt/node-agent/bin/node-agent run --data-dir /var/lib/node-agent\n")
                .doesNotContain("Bind", "JAVA_HOME", "\"/");
    }

    @Test
    void bindsOnlyNeededPathsUnderHome() {
        assertThat(unit("/var/lib/node-agent", "/home/ann/node-agent/bin/node-agent", "/root/jdk"))
                .contains("ProtectHome=tmpfs\n", "BindReadOnlyPaths=/home/ann/node-agent /root/jdk\n")
                .contains("Environment=JAVA_HOME=/root/jdk\n", "ReadWritePaths=/var/lib/node-agent\n");

        assertThat(unit("/home/ann/data", "/opt/node-agent/bin/node-agent", null))
                .contains("ProtectHome=tmpfs\n", "BindPaths=/home/ann/data\n")
                .doesNotContain("ReadWritePaths");
    }

    @Test
    void omitsPrivateTmpIfNodeNeedsTemporaryDirectory() {
        String longName =
                "/srv/" + "long/".repeat(25) + "data"; // with a long path, the sockets move to the temporary directory
        assertThat(unit("/srv/data", "/tmp/node-agent/bin/node-agent", null)).doesNotContain("PrivateTmp=true");
        assertThat(unit("/srv/data", "/opt/node-agent/bin/node-agent", "/var/tmp/jdk"))
                .doesNotContain("PrivateTmp=true");
        assertThat(unit(longName, "/opt/node-agent/bin/node-agent", null))
                .contains("ReadWritePaths=/tmp /var/tmp\n")
                .doesNotContain("PrivateTmp=true");
    }

    @Test
    void quotesPathsForSystemdAndOpenRc() {
        DataFolder folder = new DataFolder(Path.of("/srv/my data/50%"));
        ServiceProgram program =
                new ServiceProgram(Path.of("/opt/node agent/bin/node-agent"), Path.of("/opt/a jdk"), false);
        ServiceFile unit = ServiceFile.systemd(folder, program, "ann");
        ServiceFile script = ServiceFile.openRc(folder, program, "ann");

        assertThat(unit.name()).isEqualTo("node-agent-50-");
        assertThat(unit.content())
                .contains("ExecStart=\"/opt/node agent/bin/node-agent\" run --data-dir \"/srv/my data/50%%\"\n")
                .contains("Environment=\"NODE_AGENT_CACHE=/srv/my data/50%%/cache\"\n")
                .contains("Environment=\"JAVA_HOME=/opt/a jdk\"\n", "ReadWritePaths=\"/srv/my data/50%%\"\n");
        assertThat(script.content())
                .contains("command=\"'/opt/node agent/bin/node-agent'\"\n")
                .contains("command_args=\"run --data-dir '/srv/my data/50%'\"\n")
                .contains("export JAVA_HOME=\"/opt/a jdk\"\n");
        for (ServiceFile file : new ServiceFile[] {unit, script}) {
            assertThat(ServiceFile.isOf(folder, file.content())).isTrue();
            assertThat(ServiceFile.isOf(new DataFolder(Path.of("/srv/other/50%")), file.content()))
                    .isFalse();
        }
    }

    @Test
    void startsOnlyInitializedNode() {
        assertThat(unit("/srv/50%", "/opt/node-agent/bin/node-agent", null))
                .contains("ConditionPathExists=|/srv/50%%/config.yaml\nConditionPathExists=|/srv/50%%/identity\n");
        ServiceProgram program = new ServiceProgram(Path.of("/usr/bin/node-agent"), null, true);
        assertThat(ServiceFile.openRc(new DataFolder(Path.of("/srv/my data")), program, "ann")
                        .content())
                .contains("if ! [ -e '/srv/my data/config.yaml' ] && ! [ -e '/srv/my data/identity' ]; then\n");
    }

    @Test
    void omitsWarmUpForInstallationWithBundledCache() {
        ServiceProgram program = new ServiceProgram(Path.of("/usr/bin/node-agent"), null, true);
        assertThat(ServiceFile.systemd(new DataFolder(Path.of("/var/lib/node-agent")), program, "node-agent")
                        .content())
                .contains("ExecStart=/usr/bin/node-agent run --data-dir /var/lib/node-agent\n")
                .doesNotContain("NODE_AGENT_CACHE", "warm-up");
    }

    private static String unit(String data, String launcher, @Nullable String jdk) {
        ServiceProgram program = new ServiceProgram(Path.of(launcher), jdk == null ? null : Path.of(jdk), false);
        return ServiceFile.systemd(new DataFolder(Path.of(data)), program, "ann")
                .content();
    }
}
