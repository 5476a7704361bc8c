package io.quorlite.internal.sql.function;

import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/**
 * Implementations of SQLite's transcendental functions that give bit-identical results on every machine. SQLite itself
 * calls the host's C library, and those differ. NaN represents SQL NULL.
 */
enum PureMath {
    ACOS(StrictMath::acos),
    ACOSH(PureMath::acosh),
    ASIN(StrictMath::asin),
    ASINH(PureMath::asinh),
    ATAN(StrictMath::atan),
    ATAN2(StrictMath::atan2),
    ATANH(PureMath::atanh),
    ATN2(StrictMath::atan2),
    COS(StrictMath::cos),
    COSH(StrictMath::cosh),
    COT(x -> 1 / StrictMath.tan(x)),
    COTH(x -> 1 / StrictMath.tanh(x)),
    EXP(StrictMath::exp),
    LN(x -> ofPositive(x, StrictMath::log)),
    LOG(x -> ofPositive(x, StrictMath::log10)),
    LOG10(x -> ofPositive(x, StrictMath::log10)),
    LOG2(x -> ofPositive(x, PureMath::log2)),
    POW(PureMath::pow),
    POWER(PureMath::pow),
    SIN(StrictMath::sin),
    SINH(StrictMath::sinh),
    TAN(StrictMath::tan),
    TANH(StrictMath::tanh);

    /**
     * The value of |x| above which x * x + 1 and x * x - 1 round to x * x, so that {@code asinh} and {@code acosh} can
     * be computed as log(2|x|).
     */
    private static final double LARGE = 0x1p28;

    private static final double LN_2 = StrictMath.log(2);

    private final int arguments;
    private final DoubleBinaryOperator operator;

    PureMath(DoubleUnaryOperator operator) {
        this.arguments = 1;
        this.operator = (x, none) -> operator.applyAsDouble(x);
    }

    PureMath(DoubleBinaryOperator operator) {
        this.arguments = 2;
        this.operator = operator;
    }

    int arguments() {
        return arguments;
    }

    double of(double x, double y) {
        return operator.applyAsDouble(x, y);
    }

    /** Computes {@code log(base, x)}. */
    static double logarithm(double base, double x) {
        double divisor = ofPositive(base, StrictMath::log);
        return divisor > 0 ? ofPositive(x, StrictMath::log) / divisor : Double.NaN;
    }

    private static double ofPositive(double x, DoubleUnaryOperator logarithm) {
        return x > 0 ? logarithm.applyAsDouble(x) : Double.NaN;
    }

    /** Computes the base-2 logarithm, exactly for powers of two. */
    private static double log2(double x) {
        if (x < Double.MIN_NORMAL || Double.isInfinite(x)) {
            return StrictMath.log(x) / LN_2;
        }
        int exponent = Math.getExponent(x);
        return exponent + StrictMath.log(Math.scalb(x, -exponent)) / LN_2;
    }

    /** Computes a power as C does: 1 or -1 to an infinite power is 1, not NaN. */
    private static double pow(double x, double y) {
        return Math.abs(x) == 1 && Double.isInfinite(y) ? 1 : StrictMath.pow(x, y);
    }

    private static double asinh(double x) {
        double size = Math.abs(x);
        double square = x * x;
        double result = size > LARGE
                ? StrictMath.log(size) + LN_2
                : StrictMath.log1p(size + square / (1 + Math.sqrt(1 + square)));
        return Math.copySign(result, x);
    }

    private static double acosh(double x) {
        if (x > LARGE) {
            return StrictMath.log(x) + LN_2;
        }
        double above = x < 1 ? Double.NaN : x - 1;
        return StrictMath.log1p(above + Math.sqrt(2 * above + above * above));
    }

    private static double atanh(double x) {
        double size = Math.abs(x);
        return Math.copySign(StrictMath.log1p(2 * size / (1 - size)) / 2, x);
    }
}
