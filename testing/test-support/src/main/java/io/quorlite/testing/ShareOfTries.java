package io.quorlite.testing;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AroundTryHook;
import net.jqwik.api.lifecycle.Lifespan;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.Store;
import net.jqwik.api.lifecycle.TryExecutionResult;
import net.jqwik.api.lifecycle.TryExecutor;
import net.jqwik.api.lifecycle.TryLifecycleContext;

/**
 * A jqwik hook that shortens property tests with thousands of tries: it stops a property after the fraction of its
 * tries that {@code -Dtest.share} sets (see {@link Effort}).
 */
public final class ShareOfTries implements AroundTryHook {
    /** Makes a hook that is added to a class apply to the properties of that class. */
    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    @Override
    public TryExecutionResult aroundTry(TryLifecycleContext context, TryExecutor executor, List<Object> parameters) {
        TryExecutionResult result = executor.execute(parameters);
        int tries = context.targetMethod().getAnnotation(Property.class).tries();
        AtomicInteger done = Store.getOrCreate(ShareOfTries.class, Lifespan.PROPERTY, AtomicInteger::new)
                .get();
        boolean enough = done.incrementAndGet() >= Effort.of(tries);
        return result.isSatisfied() && enough ? TryExecutionResult.satisfied(true) : result;
    }
}
