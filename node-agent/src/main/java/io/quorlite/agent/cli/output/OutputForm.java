package io.quorlite.agent.cli.output;

/** The values of the {@code --output} option. */
public enum OutputForm {
    TABLE,
    WIDE,
    JSON,
    YAML,
    /** Minimal output for scripts: only names or a single value, without headers or progress. */
    QUIET;

    public boolean isMachine() {
        return this == JSON || this == YAML;
    }
}
