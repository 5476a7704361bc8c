package io.quorlite.node.internal.support.error;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import java.util.List;

/** An expected failure of a command or an admin API request, with a code, a message and the steps that remedy it. */
public final class AgentException extends RuntimeException implements Advice.Carrier {
    private static final long serialVersionUID = 1;

    private final ErrorKind kind;
    private final String code;
    private final Advice message;
    private final Advice hint;

    public AgentException(ErrorKind kind, CharSequence message) {
        this(kind, kind.name(), message, "");
    }

    /**
     * Creates an error. A message or hint that suggests steps must be an {@link Advice}.
     *
     * @param code a machine-readable identifier that is more specific than the kind
     * @param hint the suggested remedy, or empty if the message includes it
     */
    public AgentException(ErrorKind kind, String code, CharSequence message, CharSequence hint) {
        super(message.toString(), null, false, false);
        this.kind = kind;
        this.code = code;
        this.message = Advice.of(message);
        this.hint = Advice.of(hint);
    }

    public ErrorKind kind() {
        return kind;
    }

    public String code() {
        return code;
    }

    public Advice message() {
        return message;
    }

    public Advice hint() {
        return hint;
    }

    @Override
    public List<Step> steps() {
        return text().steps();
    }

    /** Returns the text to display: the message, followed by the hint if there is one. */
    public Advice text() {
        return hint.isEmpty() ? message : Advice.of(message, "\n", hint);
    }
}
