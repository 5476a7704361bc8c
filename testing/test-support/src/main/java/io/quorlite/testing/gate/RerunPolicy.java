package io.quorlite.testing.gate;

import io.quorlite.testing.InconclusiveError;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.lang.reflect.AnnotatedElement;
import java.net.BindException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rule that decides whether a failed test may run a second time. Stateless. */
final class RerunPolicy {
    /**
     * The kinds of {@code DatastoreException} and {@code ReplicationException} that an election or a slow member
     * causes.
     */
    private static final Set<String> TRANSIENT_KINDS =
            Set.of("NO_LEADER", "NOT_LEADER", "LEADER_CHANGED", "MEMBERSHIP", "TIMEOUT", "OUTCOME_UNKNOWN");

    /** Matches the errors that etcd clients receive during an election, and an expired deadline. */
    private static final Pattern TRANSIENT_STATUS = Pattern.compile("(?s)io\\.grpc\\.StatusRuntimeException: "
            + "(DEADLINE_EXCEEDED|\\w+: etcdserver: (no leader|not leader|leader changed|request timed out)).*");

    private RerunPolicy() {}

    /**
     * Returns whether a failed test may be rerun: it must be timing-dependent ({@link RealTime}), and must have failed
     * either outside a safety check ({@link SafetyVerdict}) or for a transient reason.
     *
     * @param test the test's method, if it has one, and the classes that contain the test
     */
    static boolean allowsRerun(List<AnnotatedElement> test, Throwable failure) {
        if (test.stream().noneMatch(element -> element.isAnnotationPresent(RealTime.class))) {
            return false;
        }
        List<Throwable> failures = withCausesAndSuppressed(failure);
        boolean inVerdict = test.stream().anyMatch(RerunPolicy::isVerdict)
                || failures.stream()
                        .flatMap(each -> Arrays.stream(each.getStackTrace()))
                        .flatMap(RerunPolicy::codeOf)
                        .anyMatch(RerunPolicy::isVerdict);
        return !inVerdict || isTransient(failures);
    }

    /**
     * Returns whether a test failed for a transient reason, such as an election or a port conflict, before it could
     * check a result. A failed assertion is never transient.
     *
     * @param failures the test's failure, with its causes and suppressed exceptions
     */
    private static boolean isTransient(List<Throwable> failures) {
        return failures.stream()
                        .allMatch(each -> each instanceof InconclusiveError || !(each instanceof AssertionError))
                && failures.stream()
                        .anyMatch(each -> each instanceof InconclusiveError
                                || isPortInUse(each)
                                || TRANSIENT_KINDS.contains(kindOf(each))
                                || TRANSIENT_STATUS.matcher(each.toString()).matches());
    }

    /**
     * Returns whether the failure is a port conflict. Checks the message as well, because Netty's epoll transport does
     * not throw a {@link BindException}.
     */
    private static boolean isPortInUse(Throwable failure) {
        return failure instanceof BindException
                || String.valueOf(failure.getMessage()).endsWith("Address already in use");
    }

    /**
     * Returns the result of the exception's {@code kind()} method as a string, or an empty string if it has none. Uses
     * reflection, because this module cannot depend on the modules whose tests use it.
     */
    private static String kindOf(Throwable failure) {
        try {
            return String.valueOf(failure.getClass().getMethod("kind").invoke(failure));
        } catch (ReflectiveOperationException hasNoKind) {
            return "";
        }
    }

    private static boolean isVerdict(AnnotatedElement element) {
        return element.isAnnotationPresent(SafetyVerdict.class);
    }

    /**
     * Returns the class of a stack frame and all methods with the frame's name, because a frame does not identify an
     * overload.
     */
    private static Stream<AnnotatedElement> codeOf(StackTraceElement frame) {
        if (!frame.getClassName().startsWith("io.quorlite.")) {
            return Stream.empty();
        }
        Class<?> type;
        try {
            type = Class.forName(frame.getClassName(), false, RerunPolicy.class.getClassLoader());
        } catch (ClassNotFoundException generated) {
            return Stream.empty(); // a generated class has no annotations
        }
        String method = frame.getMethodName().replaceFirst("^lambda\\$(.+)\\$\\d+$", "$1");
        return Stream.concat(
                Stream.of(type, type.getNestHost()),
                Arrays.stream(type.getDeclaredMethods())
                        .filter(each -> each.getName().equals(method)));
    }

    private static List<Throwable> withCausesAndSuppressed(Throwable failure) {
        List<Throwable> all = new ArrayList<>();
        collect(failure, all);
        return all;
    }

    private static void collect(@Nullable Throwable failure, List<Throwable> all) {
        if (failure != null && !all.contains(failure)) {
            all.add(failure);
            collect(failure.getCause(), all);
            Arrays.stream(failure.getSuppressed()).forEach(suppressed -> collect(suppressed, all));
        }
    }
}
