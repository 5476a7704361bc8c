/**
 * The store as Quorlite's own servers use it. {@link io.quorlite.datastore.internal.MemberStore} implements the API,
 * and adds the operations that no application needs.
 */
@NullMarked
package io.quorlite.datastore.internal;

import org.jspecify.annotations.NullMarked;
