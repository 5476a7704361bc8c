/**
 * Key migration for import and export. {@link io.quorlite.agent.migration.Copier} reads all keys from a
 * {@link io.quorlite.agent.migration.Source} (etcd, an etcd-compatible store or a file) and writes them to a
 * {@link io.quorlite.agent.migration.CopyTarget} that implements the etcd API.
 */
@NullMarked
package io.quorlite.agent.migration;

import org.jspecify.annotations.NullMarked;
