package io.quorlite.node.internal.admin.api;

import com.google.gson.annotations.SerializedName;
import java.util.Locale;

/** A member's health, as the queried node sees it. */
public enum MemberState {
    @SerializedName("healthy")
    HEALTHY,
    @SerializedName("degraded")
    DEGRADED,
    @SerializedName("down")
    DOWN,
    @SerializedName("unknown")
    UNKNOWN;

    /** Returns the state as the admin API and the CLI show it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
