package io.quorlite.agent.cli;

/** The output formats of commands. */
enum OutputForm {
    TABLE,
    WIDE,
    JSON,
    YAML,
    /** Only the names or the single value that a script needs. */
    QUIET;

    boolean isMachine() {
        return this == JSON || this == YAML;
    }
}
