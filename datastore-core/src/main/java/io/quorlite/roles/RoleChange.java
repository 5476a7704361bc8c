package io.quorlite.roles;

/**
 * The next role change that the planner wants. Assigning a joining member its current role only clears its joining
 * state.
 *
 * @param reason an explanation for logs and operators
 */
public record RoleChange(long memberId, Role role, String reason) {}
