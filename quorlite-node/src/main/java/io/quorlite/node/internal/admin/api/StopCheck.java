package io.quorlite.node.internal.admin.api;

/**
 * The result of checking whether a member can be stopped safely; the response to {@code GET /v1/members/{id}/stop}.
 *
 * @param objection why stopping the member would endanger the quorum, as a sentence for operators; empty if it is safe
 */
public record StopCheck(String objection) {}
