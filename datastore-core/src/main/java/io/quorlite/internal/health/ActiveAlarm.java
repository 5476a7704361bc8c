package io.quorlite.internal.health;

import io.quorlite.members.Alarm.Type;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;

/** An alarm in a member's status, with its cause. The texts are part of the admin API. */
public enum ActiveAlarm {
    QUOTA(Type.NOSPACE, "NOSPACE"),
    HEAP(Type.NOSPACE, "NOSPACE heap"),
    DISK(Type.NOSPACE, "NOSPACE disk"),
    CORRUPT(Type.CORRUPT, "CORRUPT"),
    /** A snapshot is replacing the member's corrupt data. */
    REBUILDING(Type.CORRUPT, "CORRUPT rebuilding"),
    /** The cluster has this alarm until an operator disarms it, like the next one. */
    RAISED_CORRUPT(Type.CORRUPT, "CORRUPT until disarmed"),
    RAISED_NOSPACE(Type.NOSPACE, "NOSPACE until disarmed");

    private final Type type;
    private final String text;

    ActiveAlarm(Type type, String text) {
        this.type = type;
        this.text = text;
    }

    public static ActiveAlarm raised(Type type) {
        return type == Type.CORRUPT ? RAISED_CORRUPT : RAISED_NOSPACE;
    }

    /** Decodes the alarms of a status. Skips those that only a later release knows. */
    public static Set<ActiveAlarm> in(Collection<String> texts) {
        Set<ActiveAlarm> alarms = EnumSet.allOf(ActiveAlarm.class);
        alarms.removeIf(alarm -> !texts.contains(alarm.text));
        return alarms;
    }

    public Type type() {
        return type;
    }

    public String text() {
        return text;
    }
}
