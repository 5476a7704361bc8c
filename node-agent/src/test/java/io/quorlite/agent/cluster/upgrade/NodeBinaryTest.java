package io.quorlite.agent.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the environment with which a node is restarted. */
class NodeBinaryTest {
    @Test
    void setsJavaHomeToRunningJvmUnlessAlreadySet() {
        Path java = Path.of("/opt/jdk/bin/java");

        assertThat(NodeBinary.withJavaHome(List.of("PATH=/bin"), java))
                .containsExactly("PATH=/bin", "JAVA_HOME=/opt/jdk");
        assertThat(NodeBinary.withJavaHome(List.of("JAVA_HOME="), java)).endsWith("JAVA_HOME=/opt/jdk");
        assertThat(NodeBinary.withJavaHome(List.of("JAVA_HOME=/opt/other"), java))
                .containsExactly("JAVA_HOME=/opt/other");
    }
}
