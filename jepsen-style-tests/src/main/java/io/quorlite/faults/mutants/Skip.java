package io.quorlite.faults.mutants;

import net.bytebuddy.asm.Advice;

/** Advice that skips a method's body and returns a constant. */
final class Skip {
    private Skip() {}

    /** Advice that skips the method, which then returns its type's default value. */
    static final class ReturningNothing {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return true;
        }
    }

    /** Advice that skips the method, which then returns true. */
    static final class ReturningTrue {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return true;
        }

        @Advice.OnMethodExit
        static void answer(@Advice.Return(readOnly = false) boolean result) {
            result = true;
        }
    }
}
