package io.quorlite.agent.admin;

/**
 * The result of checking whether a member can be stopped safely; the response to {@code GET /v1/members/{id}/stop}.
 *
 * @param objection the quorum guard's objection as a sentence for operators, or empty if there is none
 */
public record StopCheck(String objection) {}
