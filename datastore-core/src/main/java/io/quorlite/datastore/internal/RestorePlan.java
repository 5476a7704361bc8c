package io.quorlite.datastore.internal;

import java.util.List;

/**
 * A preview of restoring the running cluster from a backup, based on the cluster's current state.
 *
 * @param revision the revision at which the cluster would continue if it were restored now; it advances with the clock
 * @param currentRevision the cluster's newest revision; writes after the backup's revision would be lost
 * @param currentKeys the cluster's current number of keys
 * @param sameCluster whether the backup is from this cluster; also true for an etcd snapshot, whose cluster is unknown
 * @param silent the names of the members that do not respond
 * @param obstacles the reasons why members cannot load the backup; each message starts with the member's name
 * @param current the cluster's users and SQL databases
 */
public record RestorePlan(
        long revision,
        long currentRevision,
        long currentKeys,
        boolean sameCluster,
        List<String> silent,
        List<String> obstacles,
        StoreContents current) {}
