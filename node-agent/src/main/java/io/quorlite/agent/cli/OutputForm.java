package io.quorlite.agent.cli;

/** The values of the {@code --output} option. */
enum OutputForm {
    TABLE,
    WIDE,
    JSON,
    YAML,
    /** Minimal output for scripts: only names or a single value, without headers or progress. */
    QUIET;

    boolean isMachine() {
        return this == JSON || this == YAML;
    }
}
