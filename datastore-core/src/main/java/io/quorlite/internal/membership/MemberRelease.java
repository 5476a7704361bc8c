package io.quorlite.internal.membership;

import io.quorlite.members.ClusterRecords;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The software release that a member reports running. Stored in the cluster metadata as text: the release, followed by
 * a space and {@code answered} unless that number is 0.
 *
 * @param answered the number that identifies the last {@link VersionPoll} request to which the member responded, or 0
 *     if there is none
 */
public record MemberRelease(Release release, long answered) {
    static String recordName(long memberId) {
        return "version/member/" + MemberRecords.hex(memberId);
    }

    /**
     * Returns the release that a member last reported, or empty if it never reported one or the stored format is
     * unknown.
     */
    public static Optional<MemberRelease> of(ClusterRecords records, long memberId) {
        return records.get(recordName(memberId)).flatMap(MemberRelease::decode);
    }

    private static Optional<MemberRelease> decode(SystemRecord stored) {
        String[] words = new String(stored.value().unsafeArray(), StandardCharsets.UTF_8).split(" ", -1);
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
