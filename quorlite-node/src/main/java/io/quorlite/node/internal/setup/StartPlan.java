package io.quorlite.node.internal.setup;

/** The next thing that an entry point does with a data directory: finish a step, act, or refuse. */
public sealed interface StartPlan permits PendingStep, StartAction, StartRefusal {}
