package io.quorlite.internal.mvcc;

/** The revisions and version number of a key's newest version, as kept in the in-memory index. */
public record KeyState(long createRevision, long modRevision, long version) {}
