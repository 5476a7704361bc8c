package io.quorlite.internal.membership.roles;

import io.quorlite.roles.Role;

/**
 * A role change that {@link RolePlanner} has chosen. If {@code role} is a joining member's current role, the change
 * only marks that member as joined.
 *
 * @param reason an explanation for logs and operators
 */
public record RoleChange(long memberId, Role role, String reason) {}
