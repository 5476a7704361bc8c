package io.quorlite.server.internal.loop;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.DefaultChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.IoEventLoop;
import io.grpc.netty.shaded.io.netty.channel.IoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandle;
import io.grpc.netty.shaded.io.netty.channel.IoHandler;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.IoRegistration;
import io.grpc.netty.shaded.io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import io.grpc.netty.shaded.io.netty.util.concurrent.GlobalEventExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.Promise;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A Netty event loop without a fixed thread: the thread that holds the loop's lock is the event loop. Netty's own
 * {@code ManualIoEventLoop} cannot change its thread. Thread-safe.
 */
abstract class BorrowingEventLoop extends AbstractScheduledEventExecutor implements IoEventLoop {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Promise<Boolean> terminated = GlobalEventExecutor.INSTANCE.newPromise();
    private final IoHandlerContext blocking = new Context(true);
    private final IoHandlerContext nonBlocking = new Context(false);
    private final Executor lateTasks;
    private final IoHandler io;
    private volatile @Nullable Thread runner;
    private volatile boolean shuttingDown;

    /**
     * Opens the loop's file descriptors.
     *
     * @param lateTasks runs the tasks that arrive after the loop has terminated. Store threads submit responses for
     *     closed connections, and do not expect a rejection
     */
    BorrowingEventLoop(IoHandlerFactory factory, Executor lateTasks) {
        this.lateTasks = lateTasks;
        this.io = factory.newHandler(this);
    }

    /** Runs queued tasks, waits for I/O or a task unless {@link #mayWait} forbids it, and handles what has arrived. */
    final void runAndWait() {
        lock.lock();
        runLocked(blocking);
    }

    /** Handles ready I/O and queued tasks, unless another thread is running the loop. Does not block. */
    final void runIfUnattended() {
        if (!lock.isHeldByCurrentThread() && lock.tryLock()) {
            runLocked(nonBlocking);
        }
    }

    /** Returns whether the thread that runs the loop may block waiting for I/O, because it has no other work. */
    abstract boolean mayWait();

    private void runLocked(IoHandlerContext context) {
        runner = Thread.currentThread();
        try {
            runTasks(); // before I/O, so that a queued response is not delayed by a system call
            if (isTerminated()) {
                return;
            }
            if (shuttingDown) {
                terminate();
            } else {
                io.run(context);
            }
            runTasks();
        } finally {
            runner = null;
            lock.unlock();
        }
    }

    private void runTasks() {
        fetchFromScheduledTaskQueue(tasks);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            safeExecute(task);
        }
    }

    private void terminate() {
        io.prepareToDestroy(); // closes the channels
        runTasks();
        cancelScheduledTasks();
        io.destroy();
        terminated.setSuccess(true);
    }

    @Override
    public final void execute(Runnable task) {
        tasks.add(task);
        if (inEventLoop()) {
            return;
        }
        if (isTerminated()) {
            lateTasks.execute(this::runAndWait); // no thread waits for I/O any more, so the lock is held only briefly
        } else {
            io.wakeup();
        }
    }

    @Override
    public final boolean inEventLoop(Thread thread) {
        return thread.equals(runner);
    }

    @Override
    public final Future<IoRegistration> register(IoHandle handle) {
        Promise<IoRegistration> registered = newPromise();
        Runnable register = () -> {
            try {
                if (shuttingDown) {
                    throw new IllegalStateException("the event loop is shutting down");
                }
                registered.setSuccess(io.register(handle));
            } catch (Exception e) {
                registered.setFailure(e);
            }
        };
        if (inEventLoop()) {
            register.run();
        } else {
            execute(register);
        }
        return registered;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty has no other way to register a channel
    public final ChannelFuture register(Channel channel) {
        ChannelPromise registered = new DefaultChannelPromise(channel, this);
        channel.unsafe().register(this, registered);
        return registered;
    }

    @Override
    @SuppressWarnings("deprecation") // the interface requires the method
    public final ChannelFuture register(Channel channel, ChannelPromise registered) {
        channel.unsafe().register(this, registered);
        return registered;
    }

    @Override
    public final boolean isCompatible(Class<? extends IoHandle> type) {
        return io.isCompatible(type);
    }

    @Override
    public final boolean isIoType(Class<? extends IoHandler> type) {
        return io.getClass().equals(type);
    }

    @Override
    public final IoEventLoop next() {
        return this;
    }

    @Override
    public final IoEventLoopGroup parent() {
        return this;
    }

    /** Makes the loop's next run close its channels and descriptors. Ignores the arguments. */
    @Override
    public final Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        shuttingDown = true;
        if (!isTerminated()) {
            io.wakeup();
        }
        return terminated;
    }

    @Override
    @SuppressWarnings("deprecation") // the interface requires the method
    public final void shutdown() {
        var unused = shutdownGracefully();
    }

    @Override
    public final Future<?> terminationFuture() {
        return terminated;
    }

    @Override
    public final boolean isShuttingDown() {
        return shuttingDown;
    }

    @Override
    public final boolean isShutdown() {
        return isTerminated();
    }

    @Override
    public final boolean isTerminated() {
        return terminated.isDone();
    }

    @Override
    public final boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminated.await(timeout, unit);
    }

    private final class Context implements IoHandlerContext {
        private final boolean waits;

        Context(boolean waits) {
            this.waits = waits;
        }

        @Override
        public boolean canBlock() {
            return waits && tasks.isEmpty() && !shuttingDown && !hasScheduledTasks() && mayWait();
        }

        @Override
        public long delayNanos(long nowNanos) {
            return BorrowingEventLoop.this.delayNanos(nowNanos, Long.MAX_VALUE);
        }

        @Override
        public long deadlineNanos() {
            return nextScheduledTaskDeadlineNanos();
        }
    }
}
