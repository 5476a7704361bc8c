package io.quorlite.internal.raft;

import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.log.DiskFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;

/** Wraps the real disk and counts reads. */
final class CountingDisk {
    private final AtomicInteger reads = new AtomicInteger();

    Disk disk() {
        return proxy(Disk.class, Disk.local());
    }

    int reads() {
        return reads.get();
    }

    private <T> T proxy(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (method.getName().equals("read")) {
                        reads.incrementAndGet();
                    }
                    Object result = call(real, method, arguments);
                    return result instanceof DiskFile file ? proxy(DiskFile.class, file) : result;
                }));
    }

    private static Object call(Object real, Method method, Object[] arguments) throws Throwable {
        try {
            method.setAccessible(true);
            return method.invoke(real, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
