package io.quorlite.members;

import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A member's version report, stored in its own system record: its release, then a space and the number of the version
 * request that it last responded to.
 *
 * @param answered the request number, or 0 if there is none
 */
record MemberRelease(Release release, long answered) {
    static String recordName(long memberId) {
        return "version/member/" + MemberRecords.hex(memberId);
    }

    /** Returns a member's report, or empty if it never reported or the format is unknown. */
    static Optional<MemberRelease> of(ClusterRecords records, long memberId) {
        return records.get(recordName(memberId)).flatMap(MemberRelease::decode);
    }

    private static Optional<MemberRelease> decode(SystemRecord told) {
        String[] words = new String(told.value().unsafeArray(), StandardCharsets.UTF_8).split(" ", -1);
        try {
            return Release.of(words[0])
                    .map(release -> new MemberRelease(release, words.length > 1 ? Long.parseLong(words[1]) : 0));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    Bytes encode() {
        return Bytes.utf8(answered == 0 ? release.toString() : release + " " + answered);
    }
}
