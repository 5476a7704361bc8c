/**
 * Key migration for import and export. {@link io.quorlite.agent.copy.Copier} reads all keys from a
 * {@link io.quorlite.agent.copy.Source} (etcd, an etcd-compatible store or a file) and writes them to a
 * {@link io.quorlite.agent.copy.CopyTarget} that implements the etcd API.
 */
@NullMarked
package io.quorlite.agent.copy;

import org.jspecify.annotations.NullMarked;
