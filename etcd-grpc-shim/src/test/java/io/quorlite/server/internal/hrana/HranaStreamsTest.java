package io.quorlite.server.internal.hrana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.hrana.StreamState.Kind;
import io.quorlite.server.internal.sql.SqlPermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HranaStreamsTest {
    private static final HranaCaller CALLER = new HranaCaller("test", database -> SqlPermissions.Level.WRITE);
    private static final Duration IDLE = Duration.ofMinutes(5);

    private final AtomicLong nanos = new AtomicLong();
    private final SessionHost host = new SessionHost(
            (name, create) -> {
                throw new AssertionError("no request runs in this test");
            },
            new HostLimits(4, 1 << 20, IDLE));
    private final HranaStreams streams = new HranaStreams(host, nanos::get);

    @AfterEach
    void close() {
        host.close();
    }

    /** Simulates a request that leaves the stream with this kind of state, and returns the next baton. */
    private Baton use(@Nullable Baton baton, Kind kind) throws HranaException {
        HranaStream stream = streams.acquire(baton, List.of(), "app", CALLER);
        Baton next = streams.issueBaton(stream, new StreamState(kind, false, true));
        streams.release(stream);
        return Objects.requireNonNull(Baton.parse(next.text()));
    }

    @Test
    void idleStreamReleasesItsSessionAndResumesOnlyIfPortable() throws HranaException {
        Baton pinned = use(null, Kind.PINNED);
        Baton portable = use(null, Kind.PORTABLE);
        nanos.set(IDLE.toNanos() - 1);
        streams.runHousekeeping();
        assertThat(host.sessions()).isEqualTo(2);
        nanos.set(IDLE.toNanos());
        streams.runHousekeeping();

        assertThat(host.sessions()).isZero();
        assertThatThrownBy(() -> use(pinned, Kind.PINNED)).hasMessageContaining("expired");
        assertThat(use(portable, Kind.PORTABLE).stream()).isEqualTo(portable.stream());
    }

    @Test
    void evictsPortableStreamFirstThenLeastRecentlyUsedButNoActiveOne() throws HranaException {
        Baton first = use(null, Kind.PINNED);
        use(null, Kind.PORTABLE);
        Baton second = use(null, Kind.PINNED);
        first = use(first, Kind.PINNED);
        streams.acquire(null, List.of(), "app", CALLER);

        assertThatThrownBy(() -> use(second, Kind.PINNED)).hasMessageContaining("expired");
        streams.acquire(first, List.of(), "app", CALLER);
        assertThatThrownBy(() -> use(null, Kind.PORTABLE)).hasMessageContaining("limit of 2 active streams");
        assertThat(host.sessions()).isEqualTo(2);
    }
}
