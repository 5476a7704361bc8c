package io.quorlite.benchmarks.load;

import io.grpc.stub.StreamObserver;
import java.util.function.ToLongFunction;

/** A client operation that a load generator runs repeatedly. */
public interface LoadOperation {
    /** Starts one operation. It must complete with exactly one call to {@code done}, from any thread. */
    void start(int number, Done done);

    /** A callback for the outcome of an operation. */
    interface Done {
        /**
         * Reports success.
         *
         * @param items the number of rows returned, or 1 for an operation without rows
         */
        void succeeded(long items);

        void failed(Throwable reason);

        /** Returns a gRPC observer that completes the operation when the call completes. */
        default <R> StreamObserver<R> with(ToLongFunction<R> items) {
            return new StreamObserver<>() {
                private long count;

                @Override
                public void onNext(R response) {
                    count = items.applyAsLong(response);
                }

                @Override
                public void onError(Throwable error) {
                    failed(error);
                }

                @Override
                public void onCompleted() {
                    succeeded(count);
                }
            };
        }
    }
}
