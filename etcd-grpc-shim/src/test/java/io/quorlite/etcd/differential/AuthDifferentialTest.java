package io.quorlite.etcd.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.StatusRuntimeException;
import io.quorlite.etcd.proto.rpc.AuthDisableRequest;
import io.quorlite.etcd.proto.rpc.AuthEnableRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleDeleteRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleListRequest;
import io.quorlite.etcd.proto.rpc.AuthStatusRequest;
import io.quorlite.etcd.proto.rpc.AuthUserAddRequest;
import io.quorlite.etcd.proto.rpc.AuthUserChangePasswordRequest;
import io.quorlite.etcd.proto.rpc.AuthUserDeleteRequest;
import io.quorlite.etcd.proto.rpc.AuthUserGrantRoleRequest;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.testing.Full;
import io.quorlite.testing.ShareOfTries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/**
 * Changes users and roles at random while those users read and write. Quorlite must allow the same requests as a real
 * etcd, and reject the others with the same errors.
 */
@AddLifecycleHook(DifferentialTest.SkipWithoutEtcd.class)
@AddLifecycleHook(ShareOfTries.class)
@Full
class AuthDifferentialTest {
    private static final int SEQUENCES = 15; // logins take most of the time
    private static final int STEPS = 60;

    /**
     * Makes etcd commit each change immediately. Otherwise, for up to 100 ms, etcd 3.5.30 can see a user's previous
     * state if another user changed since. It then accepts the old password and rejects the new one.
     */
    private static final String COMMIT_AT_ONCE = "--backend-batch-limit=1";

    private static Path folder;
    private static Pair pair;

    @BeforeContainer
    static void start() throws Exception {
        folder = Files.createTempDirectory("quorlite-auth");
        pair = new Pair(folder, COMMIT_AT_ONCE);
    }

    @AfterContainer
    static void stop() throws IOException {
        pair.close();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Property(tries = SEQUENCES, shrinking = ShrinkingMode.OFF)
    void authorizesRequestsLikeEtcd(@ForAll("seeds") long seed) {
        assertThat(new Sequence(seed).difference()).as("seed " + seed).isEmpty();
    }

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.randomValue(Random::nextLong);
    }

    /** A sequence of random steps that starts from a store without users. */
    private static final class Sequence {
        private final Random random;
        private final Steps data;
        private final AccountSteps accounts;
        private final StringBuilder transcript = new StringBuilder();
        /** Each user's token on etcd. {@code ours} holds the tokens on Quorlite. */
        private final Map<String, String> theirs = new HashMap<>();

        private final Map<String, String> ours = new HashMap<>();
        private final Map<String, String> passwords = new HashMap<>();

        Sequence(long seed) {
            this.random = new Random(seed);
            this.data = new Steps(random);
            this.accounts = new AccountSteps(random);
        }

        String difference() {
            clear(pair.etcd());
            clear(pair.ours());
            for (Message first : beginning()) {
                String difference = both("", first);
                if (!difference.isEmpty()) {
                    return transcript + difference;
                }
            }
            loginAll();
            for (int i = 0; i < STEPS; i++) {
                String difference = step();
                if (!difference.isEmpty()) {
                    return transcript + difference;
                }
            }
            return "";
        }

        private static List<Message> beginning() {
            return List.of(
                    AuthUserAddRequest.newBuilder()
                            .setName("root")
                            .setPassword("one")
                            .build(),
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser("root")
                            .setRole("root")
                            .build(),
                    AuthEnableRequest.getDefaultInstance());
        }

        private String step() {
            if (random.nextInt(3) == 0) {
                String caller = random.nextInt(4) != 0 ? "root" : user();
                Message change = accounts.next();
                String difference = both(caller, change);
                return difference.isEmpty() && invalidatesTokens(change) ? loginAll() : difference;
            }
            Step next = data.next();
            while (!(next instanceof Step.Call)) {
                next = data.next();
            }
            Message request = ((Step.Call) next).request().apply(pair.revision());
            return request instanceof CompactionRequest ? "" : both(user(), request);
        }

        /** Returns a random user, or occasionally the empty name of an anonymous client. */
        private String user() {
            return random.nextInt(10) == 0 ? "" : AccountSteps.USERS.get(random.nextInt(AccountSteps.USERS.size()));
        }

        /**
         * Returns whether the change may invalidate tokens, so that all users must log in again. With a stale token the
         * errors can differ: etcd validates the request first, and Quorlite the token.
         */
        private static boolean invalidatesTokens(Message change) {
            return change instanceof AuthUserDeleteRequest
                    || change instanceof AuthUserAddRequest
                    || change instanceof AuthUserChangePasswordRequest
                    || change instanceof AuthDisableRequest
                    || change instanceof AuthEnableRequest;
        }

        private String loginAll() {
            theirs.clear();
            ours.clear();
            String difference = login(
                    AccountSteps.USERS.get(random.nextInt(AccountSteps.USERS.size())),
                    AccountSteps.PASSWORDS.get(random.nextInt(AccountSteps.PASSWORDS.size())));
            for (String user : AccountSteps.USERS) {
                difference += login(user, passwords.getOrDefault(user, "none"));
            }
            return difference;
        }

        private String login(String user, String password) {
            transcript
                    .append("login ")
                    .append(user)
                    .append(' ')
                    .append(password)
                    .append('\n');
            String actual = login(pair.ours(), ours, user, password);
            String expected = login(pair.etcd(), theirs, user, password);
            return expected.equals(actual) ? "" : "etcd: " + expected + "\nquorlite: " + actual + "\n";
        }

        /** Records the password that a successful request set. */
        private void remember(Message request) {
            if (request instanceof AuthUserAddRequest add) {
                passwords.put(add.getName(), add.getPassword());
            } else if (request instanceof AuthUserChangePasswordRequest change) {
                passwords.put(change.getName(), change.getPassword());
            }
        }

        private static String login(Peer peer, Map<String, String> tokens, String user, String password) {
            try {
                tokens.put(user, peer.login(user, password));
                return "";
            } catch (StatusRuntimeException refused) {
                return String.valueOf(refused.getStatus());
            }
        }

        private String both(String user, Message request) {
            transcript.append(user).append(": ").append(request.getClass().getSimpleName());
            transcript
                    .append(' ')
                    .append(TextFormat.printer().emittingSingleLine(true).printToString(request));
            transcript.append('\n');
            String expected = as(user, pair.etcd(), theirs).call(request);
            String actual = as(user, pair.ours(), ours).call(request);
            if (actual.startsWith("header")) {
                remember(request);
            }
            return expected.equals(actual) ? "" : "etcd:\n" + expected + "\nquorlite:\n" + actual + "\n";
        }

        private static Peer as(String user, Peer peer, Map<String, String> tokens) {
            String token = tokens.get(user);
            return token == null ? peer : peer.with(token);
        }

        /** Disables authentication and deletes all users and roles, trying each possible root password. */
        private static void clear(Peer peer) {
            for (String password : AccountSteps.PASSWORDS) {
                try {
                    peer.with(peer.login("root", password)).call(AuthDisableRequest.getDefaultInstance());
                } catch (StatusRuntimeException other) {
                    continue;
                }
            }
            assertThat(peer.call(AuthStatusRequest.getDefaultInstance()))
                    .startsWith("header")
                    .doesNotContain("enabled");
            for (String user : AccountSteps.USERS) {
                peer.call(AuthUserDeleteRequest.newBuilder().setName(user).build());
            }
            for (String role : List.of("root", "reader", "writer", "both")) {
                peer.call(AuthRoleDeleteRequest.newBuilder().setRole(role).build());
            }
            assertThat(peer.call(AuthRoleListRequest.getDefaultInstance()))
                    .startsWith("header")
                    .doesNotContain("roles");
        }
    }
}
