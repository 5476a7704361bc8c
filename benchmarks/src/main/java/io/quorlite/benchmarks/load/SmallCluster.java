package io.quorlite.benchmarks.load;

/**
 * The light workload of a small Kubernetes cluster: a cycle of a put, an update and a list of 50 objects, each followed
 * by a get.
 */
public final class SmallCluster implements LoadOperation {
    private static final int OBJECTS = 500;
    private static final int VALUE_BYTES = 1024;
    private static final int LISTED = 50;

    private final LoadOperation put;
    private final LoadOperation update;
    private final LoadOperation list;
    private final LoadOperation get;

    public SmallCluster(ClusterConnections target) {
        this.put = new Puts(target, OBJECTS, VALUE_BYTES);
        this.update = new Updates(target, OBJECTS, VALUE_BYTES);
        this.list = Reads.list(target, LISTED);
        this.get = Reads.get(target, OBJECTS, false);
    }

    @Override
    public void start(int number, Done done) {
        int turn = Math.floorMod(number, 6);
        LoadOperation operation = switch (turn) {
            case 0 -> put;
            case 2 -> update;
            case 4 -> list;
            default -> get;
        };
        // Shift by one each cycle; otherwise every put would go to the same member.
        operation.start(number + number / 6, done);
    }
}
