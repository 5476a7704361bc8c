/** The SHA-256 checksums at the end of a Quorlite backup and of an etcd snapshot. */
@NullMarked
package io.quorlite.internal.backup.checksum;

import org.jspecify.annotations.NullMarked;
