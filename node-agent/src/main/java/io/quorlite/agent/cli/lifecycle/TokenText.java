package io.quorlite.agent.cli.lifecycle;

import io.quorlite.common.internal.Advice;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.cluster.token.MalformedTokenException;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;

/** Parses join tokens, tolerating the artifacts of copy and paste. */
public final class TokenText {
    /**
     * Characters that are removed because no token contains them: plain and typographic quotes, angle brackets, and
     * invisible characters.
     */
    private static final String PASTE_ARTIFACTS =
            "[\"'`<>\\u2018-\\u201f\\u00ab\\u00bb\\u200b-\\u200f\\u2060\\u00a0\\u00ad\\ufeff]";

    private TokenText() {}

    public static JoinToken parse(String text) {
        try {
            return JoinToken.parse(text.replaceAll(PASTE_ARTIFACTS, ""));
        } catch (MalformedTokenException e) {
            throw new AgentException(
                    ErrorKind.TOKEN, "TOKEN_MALFORMED", Advice.stored(String.valueOf(e.getMessage())), "");
        }
    }
}
