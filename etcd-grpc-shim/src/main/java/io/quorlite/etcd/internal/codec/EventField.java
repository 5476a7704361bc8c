package io.quorlite.etcd.internal.codec;

import java.util.List;

/**
 * An event in its encoding as a WatchResponse's field {@code events}.
 *
 * @param parts arrays that must not be modified
 * @param length the total size of the parts in bytes
 */
record EventField(List<byte[]> parts, int length) {}
