package io.quorlite.node.internal.host.sysinfo;

/**
 * The result of one preflight check of a host or an upgrade: the measured value, a verdict, and advice if the check did
 * not pass.
 */
public record Finding(String name, String value, Verdict verdict, String advice) {
    public enum Verdict {
        PASS,
        WARN,
        REJECT
    }

    static Finding pass(String name, String value) {
        return new Finding(name, value, Verdict.PASS, "");
    }

    static Finding warn(String name, String value, String advice) {
        return new Finding(name, value, Verdict.WARN, advice);
    }

    static Finding reject(String name, String value, String advice) {
        return new Finding(name, value, Verdict.REJECT, advice);
    }
}
