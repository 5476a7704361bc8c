package io.quorlite.node.internal.admin.client;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;

/**
 * Explains errors from nodes of an older version. During an upgrade, such a node rejects a newer route as an unknown
 * path, which does not tell the operator what to do. Does no I/O.
 */
final class OlderNode {
    private OlderNode() {}

    /**
     * Replaces a node's "unknown route" error with one that says that the node runs an older version. Returns any other
     * error unchanged.
     *
     * @param error the error that the node returned
     * @param target the requested path, which is a valid route in this version
     */
    static AgentException explained(AgentException error, String target, Endpoint endpoint) {
        String path = target.replaceFirst("\\?.*", "");
        boolean unknown = error.code().equals("METHOD") || ("there is no " + path).equals(error.getMessage());
        if (!unknown) {
            return error;
        }
        boolean here = endpoint instanceof Endpoint.Local;
        return new AgentException(
                ExitCode.VERSION_SKEW,
                "OLDER_NODE",
                "The node " + (here ? "on this host" : "at " + endpoint)
                        + " runs an older version that does not support this operation.",
                here ? "Restart the node with this version: node-agent restart" : "Upgrade that node first.");
    }
}
