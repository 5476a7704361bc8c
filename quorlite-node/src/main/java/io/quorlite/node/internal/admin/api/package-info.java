/**
 * The request and response bodies of the admin API. The names of record components are the JSON field names, so they
 * must not change.
 */
@NullMarked
package io.quorlite.node.internal.admin.api;

import org.jspecify.annotations.NullMarked;
