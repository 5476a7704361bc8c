package io.quorlite.testing.gate;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * The filter that removes tests from Surefire's rerun.
 *
 * <p>Surefire reruns every failed test in the same JVM, by discovering the test again. A test that this filter removes
 * keeps its first result and fails the build.
 */
public final class RerunFilter implements PostDiscoveryFilter {
    private static final Set<UniqueId> finalFailures = ConcurrentHashMap.newKeySet();

    static void forbidRerun(UniqueId failed) {
        finalFailures.add(failed);
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        // The failure may belong to the test's class, or to one invocation of a parameterized test.
        UniqueId id = test.getUniqueId();
        return FilterResult.includedIf(
                finalFailures.stream().noneMatch(failed -> id.hasPrefix(failed) || failed.hasPrefix(id)));
    }
}
