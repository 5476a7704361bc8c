/** Works on key-value database files that no member has open: snapshots, backups and restored files. */
@NullMarked
package io.quorlite.internal.kvstore.file;

import org.jspecify.annotations.NullMarked;
