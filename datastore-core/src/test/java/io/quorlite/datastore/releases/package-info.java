/** Tests that open the directories and backups of earlier releases. */
@NullMarked
package io.quorlite.datastore.releases;

import org.jspecify.annotations.NullMarked;
