package io.quorlite.agent.host.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.host.config.DataFolder;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests rewriting service definitions that an operator has edited or that start a symlink. */
class ServiceTextTest {
    private static final DataFolder FOLDER = new DataFolder(Path.of("/srv/node-agent"));

    private static String made(boolean systemd, String launcher) {
        return ServiceFile.of(systemd, FOLDER, new ServiceProgram(Path.of(launcher), null, false), "ann")
                .content();
    }

    @Test
    void replacesSymlinkWithActualLauncher() {
        Path program = Path.of("/opt/1 $/bin/node-agent");
        for (String link : new String[] {"/opt/current/bin/node-agent", "/opt/the current/bin/node-agent"}) {
            for (boolean systemd : new boolean[] {true, false}) {
                assertThat(ServiceText.startingWith(systemd, made(systemd, link), program))
                        .isEqualTo(made(systemd, program.toString()));
            }
        }
    }

    @Test
    void findsLauncherAfterWrapperCommand() {
        Path program = Path.of("/opt/1/bin/node-agent");
        assertThat(ServiceText.startingWith(
                        true, "ExecStart=-/bin/env A=1 node-agent run --data-dir /srv/node-agent\n", program))
                .isEqualTo("ExecStart=-/bin/env A=1 /opt/1/bin/node-agent run --data-dir /srv/node-agent\n");
        assertThat(ServiceText.startingWith(true, "ExecStart=/bin/sh -c 'exec /opt/x run --data-dir /srv'\n", program))
                .isEqualTo("ExecStart=/bin/sh -c 'exec /opt/1/bin/node-agent run --data-dir /srv'\n");
    }

    @Test
    void keepsOptionsAndVariablesExceptVersionSpecificOnes() {
        String edited = "[Service]\nEnvironmentFile=/etc/ann\nEnvironment=JAVA_HOME=/opt/old \"A=b c\" \\\n  B=2\n"
                + "Environment=\"NODE_AGENT_CACHE=/srv/a cache\"\n"
                + "ExecStart=/bin/nice -n 5 /opt/old/bin/node-agent run --data-dir /srv/node-agent \\\n  --name n1\n";
        assertThat(ServiceText.withSettingsOf(true, made(true, "/opt/new/bin/node-agent"), edited))
                .contains("\nEnvironmentFile=/etc/ann\nEnvironment=\"A=b c\"\nEnvironment=B=2\n"
                        + "ExecStart=/opt/new/bin/node-agent run --data-dir /srv/node-agent --name n1\n")
                .doesNotContain("/opt/old", "a cache");

        assertThat(ServiceText.withSettingsOf(
                        false,
                        made(false, "/opt/new/bin/node-agent"),
                        "command_args=\"run --data-dir /srv/node-agent --name n1\"\n"))
                .contains("\ncommand_args=\"run --data-dir /srv/node-agent --name n1\"\n");
    }

    @Test
    void uneditedServiceYieldsPlainNewDefinition() {
        for (boolean systemd : new boolean[] {true, false}) {
            String next = made(systemd, "/opt/2/bin/node-agent");
            assertThat(ServiceText.withSettingsOf(systemd, next, made(systemd, "/opt/1/bin/node-agent")))
                    .isEqualTo(next);
        }
    }
}
