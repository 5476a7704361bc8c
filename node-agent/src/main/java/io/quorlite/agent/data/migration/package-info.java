/**
 * Key migration for import and export. {@link io.quorlite.agent.data.migration.Copier} reads all keys from a
 * {@link io.quorlite.agent.data.migration.CopySource} (etcd, an etcd-compatible store or a file) and writes them to a
 * {@link io.quorlite.agent.data.migration.CopyTarget} that implements the etcd API.
 */
@NullMarked
package io.quorlite.agent.data.migration;

import org.jspecify.annotations.NullMarked;
