package io.quorlite.agent.etcd.takeover;

import io.quorlite.members.Release;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Polls the peers for their states, and remembers why a peer did not provide one. Not thread-safe. */
final class PeerSurvey {
    private final TakeoverPeers peers;
    private final Map<Long, String> failures = new HashMap<>();
    private List<EtcdMember> members;

    /** Creates a survey that starts with {@code members}, and continues with the newest member list that it finds. */
    PeerSurvey(TakeoverPeers peers, List<EtcdMember> members) {
        this.peers = peers;
        this.members = members;
    }

    TakeoverRound poll(TakeoverState own) {
        Map<Long, TakeoverState> states = new HashMap<>();
        Set<Long> runningEtcd = new HashSet<>();
        Set<EtcdMember> polled = new HashSet<>();
        failures.clear();
        TakeoverRound round;
        do { // the loop terminates, because each repetition needs a more advanced summary from one of finitely many
            // members
            for (EtcdMember member : members) {
                if (member.id() != own.summary().id() && polled.add(member)) {
                    poll(member, own.summary().log().clusterId(), states, runningEtcd);
                }
            }
            round = new TakeoverRound(Release.THIS.toString(), own, Map.copyOf(states), Set.copyOf(runningEtcd));
            members = round.newest().members();
        } while (members.stream()
                .anyMatch(member -> member.id() != own.summary().id() && !polled.contains(member)));
        return round;
    }

    private void poll(EtcdMember member, long clusterId, Map<Long, TakeoverState> states, Set<Long> runningEtcd) {
        for (String url : member.peerUrls()) {
            try {
                TakeoverState state = peers.state(url);
                long cluster = state.summary().log().clusterId();
                if (cluster == clusterId) {
                    states.put(state.summary().id(), state);
                }
                if (cluster == clusterId && state.summary().id() == member.id()) {
                    failures.remove(member.id());
                    return;
                }
                failures.put(
                        member.id(),
                        "it has the data of member "
                                + Long.toHexString(state.summary().id()) + " of cluster " + Long.toHexString(cluster));
            } catch (TakeoverPeers.RunningEtcdException e) {
                runningEtcd.add(member.id());
            } catch (IOException e) {
                failures.put(member.id(), e.getMessage() == null ? e.toString() : e.getMessage());
            }
        }
    }

    /** Returns whether all of {@code awaited} provided their state in the last poll. */
    boolean reached(List<EtcdMember> awaited) {
        return awaited.stream().noneMatch(member -> failures.containsKey(member.id()));
    }

    /** Lists members with their peer URLs and the outcome of the last poll. */
    String describe(List<EtcdMember> awaited) {
        return awaited.stream()
                .map(member -> member.label() + " at " + String.join(",", member.peerUrls()) + " ("
                        + failures.getOrDefault(member.id(), "its takeover is in progress") + ")")
                .collect(Collectors.joining(", "));
    }
}
