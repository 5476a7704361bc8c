package io.quorlite.etcd.internal.usage;

/**
 * An amount of client traffic: a total, or a rate per second. Bytes are those of the messages, without HTTP/2 and TLS.
 *
 * @param events the watch events sent, counted once for each watch that receives them
 */
public record Traffic(double requests, double receivedBytes, double sentBytes, double events) {
    public static final Traffic NONE = new Traffic(0, 0, 0, 0);

    public Traffic plus(Traffic other) {
        return new Traffic(
                requests + other.requests,
                receivedBytes + other.receivedBytes,
                sentBytes + other.sentBytes,
                events + other.events);
    }

    Traffic dividedBy(double divisor) {
        return new Traffic(requests / divisor, receivedBytes / divisor, sentBytes / divisor, events / divisor);
    }

    /** Returns one number by which to rank traffic, in which a request, an event and a KiB count the same. */
    public double weight() {
        return requests + events + (receivedBytes + sentBytes) / 1024;
    }
}
