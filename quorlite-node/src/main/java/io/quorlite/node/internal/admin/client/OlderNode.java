package io.quorlite.node.internal.admin.client;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;

/**
 * Gives codes to the errors of a node of the previous release, which sends some of them only as text. No other class
 * reads the message of a node's error. Does no I/O.
 */
final class OlderNode {
    private OlderNode() {}

    /**
     * Replaces a node's "unknown route" error with one that says that the node runs an older version. Returns an error
     * that has a code of its own unchanged.
     *
     * @param error the error that the node returned
     * @param target the requested path, which is a valid route in this version
     */
    static AgentException explained(AgentException error, String target, Endpoint endpoint) {
        if ("Only a member can rejoin, with its own certificate.".equals(error.getMessage())) {
            return new AgentException(error.kind(), "NOT_A_MEMBER", error.message(), "");
        }
        String path = target.replaceFirst("\\?.*", "");
        boolean unknown = error.code().equals("METHOD") || ("there is no " + path).equals(error.getMessage());
        if (!unknown) {
            return error;
        }
        boolean here = endpoint instanceof Endpoint.Local;
        return new AgentException(
                ErrorKind.VERSION_SKEW,
                "OLDER_NODE",
                "The node " + (here ? "on this host" : "at " + endpoint)
                        + " runs an older version that does not support this operation.",
                here
                        ? Advice.of("Restart the node with this version: ", Step.of("restart"))
                        : "Upgrade that node first.");
    }
}
