package io.quorlite.agent.copy;

import io.quorlite.agent.config.TextFile;
import io.quorlite.agent.refusal.AgentException;
import io.quorlite.agent.refusal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The user and password with which a copy authenticates to an etcd. */
public record EtcdLogin(String user, String password) {
    /**
     * Returns the login of the options, or null if they name no user.
     *
     * @param option the prefix of the options' names, for messages
     * @param user {@code NAME} or {@code NAME:PASSWORD}
     */
    public static @Nullable EtcdLogin of(String option, @Nullable String user, @Nullable Path passwordFile)
            throws IOException {
        if (user == null && passwordFile == null) {
            return null;
        }
        if (user != null && passwordFile != null) {
            return new EtcdLogin(
                    user, TextFile.read(passwordFile).lines().findFirst().orElse(""));
        }
        if (user == null || !user.contains(":")) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "Give " + option + "user NAME with " + option + "password-file FILE, or " + option
                            + "user NAME:PASSWORD");
        }
        int colon = user.indexOf(':');
        return new EtcdLogin(user.substring(0, colon), user.substring(colon + 1));
    }

    /** Returns the user name, without the password. */
    @Override
    public String toString() {
        return user;
    }
}
