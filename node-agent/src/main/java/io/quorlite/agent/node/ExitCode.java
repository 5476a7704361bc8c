package io.quorlite.agent.node;

import io.quorlite.node.internal.support.error.ErrorKind;

/** A command's exit status: 0, or the number of an {@link ErrorKind}. Scripts can rely on these numbers. */
public record ExitCode(int number) {
    public static final ExitCode OK = new ExitCode(0);

    public static ExitCode of(ErrorKind kind) {
        return new ExitCode(kind.number());
    }
}
