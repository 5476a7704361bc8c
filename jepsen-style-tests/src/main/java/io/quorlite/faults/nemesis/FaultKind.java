package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.faults.nemesis.Capabilities.Need;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The kinds of fault that the harness can inject. */
public enum FaultKind {
    NONE(cluster -> null),
    KILL_ONE(cluster -> new Crash(cluster, Targets.ONE)),
    KILL_LEADER(cluster -> new Crash(cluster, Targets.LEADER)),
    KILL_ALL(cluster -> new Crash(cluster, Targets.ALL)),
    PAUSE_ONE(cluster -> new Pause(cluster, Targets.ONE)),
    PAUSE_LEADER(cluster -> new Pause(cluster, Targets.LEADER)),
    ROLLING_RESTART(RollingRestart::new),
    PARTITION_ONE(cluster -> new Partition(cluster, Partition.Shape.ONE)),
    PARTITION_LEADER(cluster -> new Partition(cluster, Partition.Shape.LEADER)),
    PARTITION_HALVES(cluster -> new Partition(cluster, Partition.Shape.HALVES)),
    PARTITION_RING(cluster -> new Partition(cluster, Partition.Shape.RING)),
    DEAF(cluster -> new Partition(cluster, Partition.Shape.DEAF)),
    MUTE(cluster -> new Partition(cluster, Partition.Shape.MUTE)),
    SLOW_LINKS(SlowLinks::new),
    RESETS(Resets::new),
    TORN_TAIL(cluster -> new Corruption(cluster, Corruption.Kind.TORN_TAIL)),
    FLIP_LOG_HEAD(cluster -> new Corruption(cluster, Corruption.Kind.LOG_HEAD)),
    FLIP_LOG_MIDDLE(cluster -> new Corruption(cluster, Corruption.Kind.LOG_MIDDLE)),
    FLIP_VOTE(cluster -> new Corruption(cluster, Corruption.Kind.VOTE)),
    FLIP_SNAPSHOT(cluster -> new Corruption(cluster, Corruption.Kind.SNAPSHOT)),
    FLIP_DATABASE(cluster -> new Corruption(cluster, Corruption.Kind.DATABASE)),
    POWER_ONE(cluster -> new PowerLoss(cluster, Targets.ONE), Need.DISKS),
    POWER_MAJORITY(cluster -> new PowerLoss(cluster, Targets.MAJORITY), Need.DISKS),
    POWER_ALL(cluster -> new PowerLoss(cluster, Targets.ALL), Need.DISKS),
    DISK_FULL_ONE(cluster -> new FullDiskFault(cluster, Targets.ONE), Need.DISKS),
    DISK_FULL_ALL(cluster -> new FullDiskFault(cluster, Targets.ALL), Need.DISKS),
    FSYNC_SLOW(
            cluster -> new Syscalls(cluster, Targets.LEADER, "fsync,fdatasync", "delay_enter=100000"), Need.SYSCALLS),
    FSYNC_FAILS(cluster -> new Syscalls(cluster, Targets.ONE, "fsync,fdatasync", "error=EIO:when=5+20"), Need.SYSCALLS),
    WRITE_FAILS(cluster -> new Syscalls(cluster, Targets.ONE, "pwrite64", "error=EIO:when=20+50"), Need.SYSCALLS),
    CLOCK(ClockJumps::new, Need.CLOCKS),
    MEMBERS(MemberChurn::new),
    HUNG_DISK_LEADER(cluster -> Syscalls.hungDisk(cluster, Targets.LEADER), Need.SYSCALLS),
    HUNG_DISK_ONE(cluster -> Syscalls.hungDisk(cluster, Targets.ONE), Need.SYSCALLS),
    CLOSED_PORT(ClosedPort::new),
    BANDWIDTH(LimitedBandwidth::new),
    FLAPPING(FlappingLink::new),
    WIPED_VOLUME(WipedVolume::new),
    SLOW_READER(SlowReader::new, Need.DISKS);

    private static final Set<FaultKind> CORRUPTIONS =
            EnumSet.of(TORN_TAIL, FLIP_LOG_HEAD, FLIP_LOG_MIDDLE, FLIP_VOTE, FLIP_SNAPSHOT, FLIP_DATABASE);
    private static final Set<FaultKind> LINKS = EnumSet.of(
            PARTITION_ONE,
            PARTITION_LEADER,
            PARTITION_HALVES,
            PARTITION_RING,
            DEAF,
            MUTE,
            SLOW_LINKS,
            RESETS,
            CLOSED_PORT,
            BANDWIDTH,
            FLAPPING,
            WIPED_VOLUME);
    private static final Set<FaultKind> IO_ERRORS = EnumSet.of(DISK_FULL_ONE, DISK_FULL_ALL, FSYNC_FAILS, WRITE_FAILS);

    private final Function<FaultCluster, @Nullable Fault> maker;
    private final Set<Need> needs = EnumSet.noneOf(Need.class);

    FaultKind(Function<FaultCluster, @Nullable Fault> maker, Need... needs) {
        this.maker = maker;
        this.needs.addAll(Arrays.asList(needs));
    }

    /** Returns the fault's name on the command line and in histories. */
    public String argument() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Parses fault names that are joined by {@code +}.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public static List<FaultKind> parse(String names) {
        List<FaultKind> kinds = new ArrayList<>();
        for (String name : names.split("\\+")) {
            kinds.add(Arrays.stream(values())
                    .filter(kind -> kind.argument().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("unknown fault: " + name)));
        }
        return List.copyOf(kinds);
    }

    public boolean needs(Need need) {
        return needs.contains(need);
    }

    /** Returns the reason why this machine cannot inject the fault, or null if it can. */
    public @Nullable String missing(Capabilities capabilities) {
        for (Need need : needs) {
            if (capabilities.missing(need) != null) {
                return argument() + ": " + capabilities.missing(need);
            }
        }
        return null;
    }

    /**
     * Returns whether the fault acts on the TCP proxies between members. These proxies are unavailable if members use
     * TLS.
     */
    public boolean needsLinks() {
        return LINKS.contains(this);
    }

    /** Returns whether the fault corrupts data, so that a node may legitimately refuse to start. */
    public boolean corruptsData() {
        return CORRUPTIONS.contains(this);
    }

    /** Returns patterns of the log lines that this fault can cause. */
    public List<Pattern> expectedInLogs() {
        if (this == WIPED_VOLUME) {
            return List.of(Pattern.compile("has already been bootstrapped"));
        }
        return CORRUPTIONS.contains(this) || IO_ERRORS.contains(this) || needs.contains(Need.DISKS)
                ? List.of(Pattern.compile("(?i)error|exception|fatal|corrupt|damage|i/o|space"))
                : List.of();
    }

    @Nullable Fault on(FaultCluster cluster) {
        return maker.apply(cluster);
    }
}
