package io.quorlite.systemtests.life;

import java.util.regex.Pattern;

/**
 * A kind of warning that is false unless a {@link Step} has caused it. The checks that expect a warning use the same
 * patterns.
 */
enum Alarm {
    COPY_OR_ROLLBACK("second copy of member|a copy of member|cluster has not confirmed"
            + "|lost committed writes|after a rollback|disks were rolled back|has no record of them"),
    FORK("this cluster has timeline"),
    LOST_BACKUP("is gone, so nothing is written");

    private final Pattern text;

    Alarm(String text) {
        this.text = Pattern.compile(text, Pattern.CASE_INSENSITIVE);
    }

    boolean isIn(String message) {
        return text.matcher(message).find();
    }
}
