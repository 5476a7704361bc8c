package io.quorlite.faults.mutants;

import net.bytebuddy.asm.Advice;

/** Byte Buddy advice that skips a method's body and returns a constant. */
final class Skip {
    private Skip() {}

    /** Byte Buddy advice that skips the advised method, which then returns its type's default value. */
    static final class ReturningNothing {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return true;
        }
    }

    /** Byte Buddy advice that skips the advised method, which then returns true. */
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
