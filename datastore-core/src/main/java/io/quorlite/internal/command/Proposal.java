package io.quorlite.internal.command;

/** A command, with the id by which the proposing member matches it to the waiting request. */
public record Proposal(RequestId id, Command command) {}
