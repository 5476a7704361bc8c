package io.quorlite.internal.membership.roles;

import io.quorlite.datastore.internal.Role;

/**
 * A role change that {@link RolePlanner} has chosen. For a joining member, {@code role} may equal the member's current
 * role; the change then only marks the member as joined.
 *
 * @param reason an explanation for logs and operators
 */
public record RoleChange(long memberId, Role role, String reason) {}
