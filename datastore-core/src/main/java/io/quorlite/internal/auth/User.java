package io.quorlite.internal.auth;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user as stored in the cluster metadata.
 *
 * @param created the auth revision at which the user was created; 0 (unknown) after a release before 0.6 wrote the
 *     record
 * @param changed the auth revision at which the user was created or the password was last set
 * @param password the password hash, in a format that is opaque here; null for a user that authenticates only with a
 *     certificate
 * @param grants the roles granted to the user; a grant has no effect after its role has been deleted
 */
public record User(
        String name, long created, long changed, @Nullable String password, List<Grant> grants) {
    public User {
        grants = List.copyOf(grants);
    }

    /**
     * A role granted to a user.
     *
     * @param since the auth revision of the grant; the grant does not apply to a role of the same name that was created
     *     later
     */
    public record Grant(String role, long since) {}

    public User withPassword(@Nullable String hash, long revision) {
        return new User(name, created, revision, hash, grants);
    }

    public User with(Grant grant) {
        List<Grant> more = new ArrayList<>(without(grant.role()).grants);
        more.add(grant);
        return new User(name, created, changed, password, more);
    }

    public User without(String role) {
        return new User(
                name,
                created,
                changed,
                password,
                grants.stream().filter(grant -> !grant.role().equals(role)).toList());
    }
}
