package io.quorlite.datastore.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.auth.Permission.Access;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Applies random auth changes, and checks both the incrementally updated state and the state reloaded from records
 * against a simple model.
 */
class AuthChangesPropertyTest {
    private static final List<String> NAMES = List.of("root", "a", "b", "c");
    private static final List<String> KEYS = List.of("k", "l", "m", "n");
    private static final int STEPS = 60;

    private final AuthFixture accounts = new AuthFixture();
    /** The model's roles for each user. The next field has the readable keys for each role. */
    private final TreeMap<String, TreeSet<String>> users = new TreeMap<>();

    private final TreeMap<String, TreeSet<String>> roles = new TreeMap<>();

    @Property(tries = 300)
    void incrementalAndReloadedStatesMatchModel(@ForAll long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            try {
                take(random);
            } catch (AuthException refused) {
                continue; // later checks would detect a partial change
            }
            check(accounts.state);
            check(accounts.restarted());
        }
    }

    private void take(Random random) {
        String user = NAMES.get(random.nextInt(NAMES.size()));
        String role = NAMES.get(random.nextInt(NAMES.size()));
        String key = KEYS.get(random.nextInt(KEYS.size()));
        switch (random.nextInt(10)) {
            case 0 -> {
                accounts.apply(AuthChange.addUser(user, "hash"));
                users.put(user, new TreeSet<>());
            }
            case 1 -> {
                accounts.apply(AuthChange.addRole(role));
                roles.put(role, new TreeSet<>());
            }
            case 2, 3 -> {
                accounts.apply(AuthChange.grantRole(user, role));
                known(users, user).add(role);
            }
            case 4 -> {
                accounts.apply(AuthChange.revokeRole(user, role));
                known(users, user).remove(role);
            }
            case 5, 6 -> {
                accounts.apply(AuthChange.grantPermission(role, AuthFixture.permission(Access.READ, key, "")));
                known(roles, role).add(key);
            }
            case 7 -> {
                accounts.apply(AuthChange.revokePermission(role, Bytes.utf8(key), Bytes.EMPTY));
                known(roles, role).remove(key);
            }
            case 8 -> {
                accounts.apply(random.nextBoolean() ? AuthChange.enable() : AuthChange.disable());
            }
            default -> delete(user, role, random.nextInt(4) == 0);
        }
    }

    private static TreeSet<String> known(TreeMap<String, TreeSet<String>> map, String name) {
        return Objects.requireNonNull(map.get(name), name);
    }

    private void delete(String user, String role, boolean aUser) {
        if (aUser) {
            accounts.apply(AuthChange.deleteUser(user));
            users.remove(user);
        } else {
            accounts.apply(AuthChange.deleteRole(role));
            roles.remove(role);
            users.values().forEach(given -> given.remove(role));
        }
    }

    private void check(AuthState state) {
        assertThat(state.users()).containsExactlyElementsOf(users.keySet());
        assertThat(state.roles()).containsExactlyElementsOf(roles.keySet());
        users.forEach((user, given) -> {
            assertThat(state.rolesOf(user)).containsExactlyElementsOf(given);
            for (String key : KEYS) {
                boolean may = !state.isEnabled()
                        || given.contains("root")
                        || given.stream()
                                .anyMatch(role -> roles.getOrDefault(role, new TreeSet<>())
                                        .contains(key));
                assertThat(mayRead(state, user, key)).as(user + " reads " + key).isEqualTo(may);
            }
        });
    }

    private static boolean mayRead(AuthState state, String user, String key) {
        try {
            state.rights(new Caller.User(user, state.revision())).requireRead(KeyRange.single(Bytes.utf8(key)));
            return true;
        } catch (AuthException refused) {
            return false;
        }
    }
}
