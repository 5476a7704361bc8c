package io.quorlite.node.internal.host.sysinfo;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one preflight check of a host or an upgrade: the measured value, a verdict, and advice if the check did
 * not pass.
 */
public record Finding(
        String name,
        String value,
        Verdict verdict,
        String advice,
        @Nullable List<Step> steps) {
    public Finding(String name, String value, Verdict verdict, CharSequence advice) {
        this(name, value, verdict, advice.toString(), Advice.stepsOf(advice));
    }

    public enum Verdict {
        PASS,
        WARN,
        REJECT
    }

    static Finding pass(String name, String value) {
        return new Finding(name, value, Verdict.PASS, "");
    }

    static Finding warn(String name, String value, CharSequence advice) {
        return new Finding(name, value, Verdict.WARN, advice);
    }

    static Finding reject(String name, String value, CharSequence advice) {
        return new Finding(name, value, Verdict.REJECT, advice);
    }
}
