package io.quorlite.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@JdkSensitive
class DataDirectoryTest {
    private static final List<Member> THREE = List.of(member("n1", 1), member("n2", 2), member("n3", 3));
    private static final MemberSettings NEW_GROUP = settings("default", "token", List.of());

    @TempDir
    Path temp;

    @Test
    void createsDirectoryAndKeepsIdentityOfFirstStart() throws Exception {
        Path dir = temp.resolve("a/b");

        MemberIdentity first = openAndClose(dir, three("n2"));
        MemberIdentity second = openAndClose(dir, three("n2"));

        assertThat(second).isEqualTo(first);
        assertThat(first.name()).isEqualTo("n2");
        assertThat(first.initialMembers()).hasSize(3).allMatch(member -> member.id() != 0);
        assertThat(first.initialMembers()).extracting(Member::id).contains(first.memberId());
        assertThat(dir.resolve("raft")).isDirectory();
        assertThat(dir.resolve("db")).isDirectory();
        for (String inside : List.of("raft", "db", "staging")) {
            assertThat(Files.getPosixFilePermissions(dir.resolve(inside)))
                    .as("what others may do in " + inside)
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void membersOfOneConfigurationDeriveTheSameIds() throws Exception {
        MemberIdentity one = openAndClose(temp.resolve("1"), three("n1"));
        MemberIdentity two = openAndClose(temp.resolve("2"), three("n2"));

        assertThat(two.clusterId()).isEqualTo(one.clusterId());
        assertThat(two.initialMembers()).isEqualTo(one.initialMembers());
        assertThat(two.memberId()).isNotEqualTo(one.memberId());
    }

    @Test
    void differentClusterTokensGiveDifferentIds() throws Exception {
        MemberIdentity one = openAndClose(temp.resolve("1"), three("n1"));
        MemberIdentity other = openAndClose(temp.resolve("2"), settings("n1", "other", THREE));

        assertThat(other.clusterId()).isNotEqualTo(one.clusterId());
        assertThat(other.memberId()).isNotEqualTo(one.memberId());
    }

    @Test
    void refusesASecondHolderAndNamesItsPid() throws Exception {
        try (DataDirectory held = DataDirectory.open(temp, NEW_GROUP)) {
            assertThat(held.identity().name()).isEqualTo("default");

            assertThatThrownBy(() -> DataDirectory.open(temp, NEW_GROUP))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(
                            "in use by process " + ProcessHandle.current().pid());
        }
        openAndClose(temp, NEW_GROUP);
    }

    @Test
    void refusesADirectoryOfAnotherMemberOrCluster() throws Exception {
        openAndClose(temp, three("n1"));

        assertThatThrownBy(() -> openAndClose(temp, three("n2")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(
                        "belongs to another member name: the stored value is n1, but the configured value is n2");
        assertThatThrownBy(() -> openAndClose(temp, settings("n1", "x", THREE)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("another cluster token");
        assertThatThrownBy(() -> openAndClose(temp, settings("n1", "token", THREE.subList(0, 2))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("another cluster");
    }

    @Test
    void usesStoredMembersIfNoneAreConfigured() throws Exception {
        MemberIdentity first = openAndClose(temp, three("n1"));

        assertThat(openAndClose(temp, settings("n1", "token", List.of()))).isEqualTo(first);
    }

    @Test
    void rejectsCorruptIdentityFile() throws Exception {
        openAndClose(temp, NEW_GROUP);
        Path file = temp.resolve("identity");
        byte[] content = Files.readAllBytes(file);
        content[20] ^= 1;
        Files.write(file, content);

        assertThatThrownBy(() -> openAndClose(temp, NEW_GROUP))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("checksum");
    }

    @Test
    void rejectsUnknownFormatAndDataWithoutIdentity() throws Exception {
        openAndClose(temp, NEW_GROUP);
        Files.writeString(temp.resolve("VERSION"), "quorlite 3\n", StandardCharsets.US_ASCII);
        assertThatThrownBy(() -> openAndClose(temp, NEW_GROUP))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("quorlite 3");

        Files.writeString(temp.resolve("VERSION"), "quorlite 1\n", StandardCharsets.US_ASCII);
        Files.delete(temp.resolve("identity"));
        Files.writeString(temp.resolve("raft/log"), "entries", StandardCharsets.US_ASCII);
        assertThatThrownBy(() -> openAndClose(temp, NEW_GROUP))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no identity file");
    }

    @Test
    void writesFormat2OnceTheClusterHasAVersion() throws Exception {
        try (DataDirectory opened = DataDirectory.open(temp, NEW_GROUP)) {
            assertThat(temp.resolve("VERSION")).hasContent("quorlite 1");
            opened.clusterVersionSet();
            assertThat(opened.isFounding()).isFalse();
        }
        assertThat(temp.resolve("VERSION")).hasContent("quorlite 2");
        assertThat(temp.resolve("founding")).doesNotExist();
    }

    @Test
    void rejectsInvalidConfigurations() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> openAndClose(temp, three("n9")))
                .withMessageContaining("n9");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        openAndClose(temp, settings("n1", "token", List.of(member("n1", 1), member("n2", 1)))))
                .withMessageContaining("same peer address");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> openAndClose(temp, settings("with\nblank", "token", List.of())))
                .withMessageContaining("control characters");
    }

    private static MemberIdentity openAndClose(Path directory, MemberSettings settings) throws IOException {
        try (DataDirectory opened = DataDirectory.open(directory, settings)) {
            return opened.identity();
        }
    }

    private static MemberSettings three(String name) {
        return settings(name, "token", THREE);
    }

    private static MemberSettings settings(String name, String token, List<Member> peers) {
        return new MemberSettings(name, token, peers, new PeerAddress("127.0.0.1", 0), null, null);
    }

    private static Member member(String name, int port) {
        return new Member(0, name, new PeerAddress("127.0.0.1", port), false);
    }

    @Test
    @Full
    void storeWithoutItsDatabasesAndLogDoesNotOpenEmpty() throws Exception {
        DatastoreConfig config = DatastoreConfig.inDirectory(temp);
        try (MemberStore store = MemberStore.open(config)) {
            store.checkLinearizable().get();
            Polling.await("the cluster version", () -> DataDirectory.hasSecondFormat(temp));
        }
        FileTrees.delete(temp.resolve("db"));
        FileTrees.delete(temp.resolve("raft"));

        assertThatThrownBy(() -> MemberStore.open(config).close()).hasMessageContaining("would start empty");
    }
}
