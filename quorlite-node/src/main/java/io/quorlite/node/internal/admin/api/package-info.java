/**
 * The request and response bodies of the admin API. The names of record components are the JSON field names, which the
 * manual shows, and which nodes of the previous release read.
 */
@NullMarked
package io.quorlite.node.internal.admin.api;

import org.jspecify.annotations.NullMarked;
