package io.quorlite.agent.cluster.recover;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copies of a cluster's data that one host can find.
 *
 * @param local the node in the data directory
 * @param peers the other members
 * @param backups the backups, with the diverged ones first, and otherwise the latest time first
 * @param warnings the running local node's warnings about backups with writes that its cluster may lack
 * @param otherStart the advice to start the local node, or null if {@code node-agent start} starts that node
 */
public record RecoverySurvey(
        Replica local,
        List<Replica> peers,
        List<Source> backups,
        List<String> warnings,
        @Nullable String otherStart) {

    /** The condition of a member. */
    public enum State {
        SERVING("serves requests"),
        /** The member runs, but does not serve. Its log cannot be compared. */
        RUNNING("runs, but does not serve"),
        /** A process listens at the member's address, and may be serving. */
        UNQUERIED("listens, but gives no status"),
        /** The member is stopped, and its log is readable. */
        STOPPED("stopped"),
        UNREACHABLE("not reachable"),
        /** A join, a rejoin, a restore or a takeover has not finished. */
        UNFINISHED("has an unfinished operation"),
        /** The file system denies access to the data, which may be intact. */
        UNREADABLE("cannot be read"),
        CORRUPT("corrupt"),
        /** The cluster has removed the member, or was replaced by another cluster. */
        REMOVED("no longer a member"),
        /** The directory has traces of a member, but no data. */
        LOST("has lost its data"),
        NO_NODE("no node");

        private final String text;

        State(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /**
     * One member.
     *
     * @param clusterId 16 hexadecimal digits, or empty if unknown
     * @param detail the position of the member's data or the cause of its state, for the operator
     * @param log null unless the state is {@link State#STOPPED}
     */
    public record Replica(
            String name,
            State state,
            String clusterId,
            String detail,
            @Nullable LogEnd log) {}

    /**
     * A backup file, or the end of a continuous backup.
     *
     * @param timeline the timeline that a restore must name, or 0 if the target has one latest state
     * @param clusterId 16 hexadecimal digits, or empty if unknown
     * @param diverged whether the backup is proven to have a state that the stopped local node does not descend from
     * @param options the options with which a restore can read the backup, quoted for a shell
     */
    public record Source(
            String location,
            boolean continuous,
            int timeline,
            String clusterId,
            long revision,
            Instant time,
            boolean diverged,
            List<String> options) {}
}
