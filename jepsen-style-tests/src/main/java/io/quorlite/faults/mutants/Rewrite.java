package io.quorlite.faults.mutants;

import static net.bytebuddy.matcher.ElementMatchers.named;

import net.bytebuddy.asm.Advice;
import net.bytebuddy.asm.AsmVisitorWrapper;
import net.bytebuddy.asm.MemberSubstitution;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.matcher.ElementMatcher;

/**
 * A bytecode change to one server method. The target is given by name, because most server classes are not public.
 * Immutable.
 *
 * @param type the class's binary name
 */
record Rewrite(String type, ElementMatcher<? super MethodDescription> method, AsmVisitorWrapper change) {
    /** Creates a rewrite that applies {@code advice} to every method named {@code method}. */
    static Rewrite advice(String type, String method, Class<?> advice) {
        return advice(type, named(method), advice);
    }

    static Rewrite advice(String type, ElementMatcher.Junction<MethodDescription> method, Class<?> advice) {
        return new Rewrite(type, method, Advice.to(advice).on(method));
    }

    /**
     * Creates a rewrite that removes the calls of {@code called} from {@code method}. Their results become 0, false or
     * null.
     */
    static Rewrite withoutCalls(String type, String method, String called) {
        return new Rewrite(
                type,
                named(method),
                MemberSubstitution.relaxed().method(named(called)).stub().on(named(method)));
    }

    /**
     * Adds this bytecode change to {@code builder}.
     *
     * @throws IllegalStateException if the server class no longer has the target method, so the mutant must be updated
     */
    DynamicType.Builder<?> apply(DynamicType.Builder<?> builder, TypeDescription described) {
        if (described.getDeclaredMethods().filter(method).isEmpty()) {
            throw new IllegalStateException(type + " has no method " + method);
        }
        return builder.visit(change);
    }
}
