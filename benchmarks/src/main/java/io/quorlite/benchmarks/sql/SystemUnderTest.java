package io.quorlite.benchmarks.sql;

/** A database system under test. */
enum SystemUnderTest {
    OURS("ours"),
    /** Plain SQLite through sqlite-jdbc in this process, with one connection that syncs its WAL at each commit. */
    SQLITE("SQLite"),
    DQLITE("dqlite");

    private final String title;

    SystemUnderTest(String title) {
        this.title = title;
    }

    /** Returns the name for table headings. */
    String title() {
        return title;
    }
}
