package io.quorlite.agent.data.migration;

import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The user and password with which {@code import} or {@code export} authenticates to an etcd cluster. */
public record EtcdLogin(String user, String password) {
    /**
     * Parses the user and password-file options of {@code import} or {@code export}. Returns null if neither was given.
     *
     * @param option the prefix of the options' names, such as {@code --source-}, for error messages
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
                    ErrorKind.USAGE,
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
