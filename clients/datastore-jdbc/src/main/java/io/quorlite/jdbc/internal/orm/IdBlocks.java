package io.quorlite.jdbc.internal.orm;

import java.io.Serializable;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.hibernate.id.enhanced.AccessCallback;
import org.hibernate.id.enhanced.PooledOptimizer;

/**
 * Hibernate's pooled ID optimizer without its lock. A thread would hold that lock while it waits for the database's
 * write lock, whose holder may need an ID too. Here, concurrent threads use separate blocks of IDs, as separate
 * instances of the application do.
 */
public final class IdBlocks extends PooledOptimizer {
    private final Deque<PooledOptimizer> idle = new ConcurrentLinkedDeque<>();
    private long initialValue = -1;

    public IdBlocks(Class<?> idType, int blockSize) {
        super(idType, blockSize);
    }

    @Override
    public void injectInitialValue(long value) {
        initialValue = value;
    }

    @Override
    public void reset() {
        idle.clear();
    }

    @Override
    public Serializable generate(AccessCallback database) {
        PooledOptimizer block = idle.poll();
        if (block == null) {
            block = new PooledOptimizer(returnClass, incrementSize);
            block.injectInitialValue(initialValue);
        }
        Serializable id = block.generate(database);
        idle.push(block);
        return id;
    }
}
