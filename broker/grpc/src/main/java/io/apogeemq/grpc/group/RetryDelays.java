package io.apogeemq.grpc.group;

import apache.rocketmq.v2.CustomizedBackoff;
import apache.rocketmq.v2.ExponentialBackoff;
import apache.rocketmq.v2.RetryPolicy;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.grpc.call.Sdk;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.remoting.command.ClientQuirk;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Puts the retry policy of a group into the form that an SDK follows. Threads: pure functions. */
public final class RetryDelays {
    /** A push consumer retries by making its message invisible, so no delay may be longer. */
    public static final Duration MAX_INVISIBLE = Duration.ofHours(12);

    /** Bounds the work of {@link #closestCurve}, which is quadratic. */
    private static final int MAX_FITTED = 32;

    private record Curve(long firstMillis, long maxMillis, double factor) {
        double millisAt(int retry) {
            return Math.min(firstMillis * Math.pow(factor, retry), (double) maxMillis);
        }

        /** By ratios, or only the longest delays would count. */
        double distanceFrom(List<Long> millis) {
            return IntStream.range(0, millis.size())
                    .mapToDouble(i -> Math.pow(Math.log(millisAt(i) / millis.get(i)), 2))
                    .sum();
        }
    }

    private RetryDelays() {}

    /** The policy for the settings of a consumer. */
    public static RetryPolicy forSdk(Sdk sdk, SubscriptionGroupConfig group) {
        GroupRetryPolicy policy = group.groupRetryPolicy();
        int retries = Math.max(0, Math.min(group.retryMaxTimes(), Integer.MAX_VALUE - 1));
        RetryPolicy.Builder told = RetryPolicy.newBuilder().setMaxAttempts(retries + 1);
        if (sdk.has(ClientQuirk.SDK_READS_RETRIES_AS_LIST)) {
            told.setCustomizedBackoff(list(policy, 1000));
        } else if (sdk.has(ClientQuirk.SDK_SKIPS_FIRST_DELAY)) {
            CustomizedBackoff own = list(policy, 1);
            told.setCustomizedBackoff(own.toBuilder().addNext(0, own.getNext(0)));
        } else if (policy instanceof GroupRetryPolicy.Exponential growing) {
            told.setExponentialBackoff(exponential(curveOf(growing), sdk));
        } else if (sdk.has(ClientQuirk.SDK_READS_RETRIES_AS_CURVE)) {
            told.setExponentialBackoff(exponential(closestCurve(policy, retries), sdk));
        } else {
            told.setCustomizedBackoff(list(policy, 1));
        }
        return told.build();
    }

    /** Whether the SDK may have got delays that only come close to those of its group. */
    public static boolean areInexactFor(Sdk sdk) {
        return sdk.has(ClientQuirk.SDK_READS_RETRIES_AS_LIST)
                || sdk.has(ClientQuirk.SDK_READS_RETRIES_AS_CURVE)
                || sdk.has(ClientQuirk.SDK_SKIPS_FIRST_DELAY);
    }

    /** The exact delay after a failed attempt. The first attempt is 1. */
    public static long millisAfter(int attempt, GroupRetryPolicy policy) {
        List<Long> usual = GroupRetryPolicy.USUAL_MILLIS;
        long usualMillis = usual.get(Math.min(attempt, usual.size()) - 1);
        return bounded(policy.ownDelayMillis(attempt - 1).orElse(usualMillis));
    }

    /** The last one repeats. A whole factor reaches the longest delay within 27 steps. */
    private static List<Long> millisOf(GroupRetryPolicy policy) {
        if (policy instanceof GroupRetryPolicy.Exponential growing) {
            Curve curve = curveOf(growing);
            return IntStream.iterate(
                            0,
                            i -> i == 0 || curve.millisAt(i) != curve.millisAt(i - 1),
                            i -> i + 1)
                    .mapToObj(i -> (long) curve.millisAt(i))
                    .toList();
        }
        List<Long> own = ((GroupRetryPolicy.Customized) policy).nextMillis();
        return own.isEmpty()
                ? GroupRetryPolicy.USUAL_MILLIS
                : own.stream().map(RetryDelays::bounded).toList();
    }

    private static Curve curveOf(GroupRetryPolicy.Exponential policy) {
        long first = bounded(policy.initialMillis());
        // After many retries the power is infinite, and zero times that is no number.
        double factor = first == 0 ? 1 : (double) Math.max(0, policy.multiplier());
        return new Curve(first, bounded(policy.maxMillis()), factor);
    }

    /** The best of the curves that pass through the first delay and another, and end at the longest. */
    private static Curve closestCurve(GroupRetryPolicy policy, int retries) {
        List<Long> used =
                millisOf(policy).stream()
                        .limit(Math.max(1, Math.min(retries, MAX_FITTED)))
                        .map(it -> Math.max(1, it))
                        .toList();
        long first = used.get(0);
        long max = Collections.max(used);
        return IntStream.range(1, used.size())
                .mapToDouble(i -> Math.pow((double) used.get(i) / first, 1.0 / i))
                .mapToObj(factor -> new Curve(first, max, Math.max(1, factor)))
                .min(Comparator.comparingDouble(it -> it.distanceFrom(used)))
                .orElse(new Curve(first, max, 1));
    }

    private static long bounded(long millis) {
        return Math.max(0, Math.min(millis, MAX_INVISIBLE.toMillis()));
    }

    private static CustomizedBackoff list(GroupRetryPolicy policy, long stepMillis) {
        CustomizedBackoff.Builder list = CustomizedBackoff.newBuilder();
        for (long millis : millisOf(policy)) {
            list.addNext(Times.duration((millis + stepMillis - 1) / stepMillis * stepMillis));
        }
        return list.build();
    }

    private static ExponentialBackoff exponential(Curve curve, Sdk sdk) {
        long scale = sdk.has(ClientQuirk.SDK_READS_SECONDS_AS_MILLIS) ? 1000 : 1;
        return ExponentialBackoff.newBuilder()
                .setInitial(Times.duration(scale * curve.firstMillis()))
                .setMax(Times.duration(scale * curve.maxMillis()))
                .setMultiplier((float) curve.factor())
                .build();
    }
}
