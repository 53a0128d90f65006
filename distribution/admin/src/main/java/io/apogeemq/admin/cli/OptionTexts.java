package io.apogeemq.admin.cli;

import java.util.List;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.OptionGroup;

/** Creates command options. Threads: pure functions. */
public final class OptionTexts {
    private static final String TIME = "time";

    private OptionTexts() {}

    /** An optional option with a point in time. {@link Arguments#time} reads it. */
    public static Option time(String shortName, String longName, String meaning) {
        return asTime(value(shortName, longName, meaning));
    }

    /** Makes the value of an option a point in time. */
    public static Option asTime(Option option) {
        option.setArgName(TIME);
        return option;
    }

    static boolean isTime(Option option) {
        return TIME.equals(option.getArgName());
    }

    /** An optional option with a value. */
    public static Option value(String shortName, String longName, String meaning) {
        return Option.builder(shortName).longOpt(longName).hasArg().desc(meaning).get();
    }

    /** An optional option with a value and no short name. */
    public static Option value(String longName, String meaning) {
        return Option.builder().longOpt(longName).hasArg().desc(meaning).get();
    }

    /** A required option with a value. */
    public static Option required(String shortName, String longName, String meaning) {
        return Option.builder(shortName).longOpt(longName).hasArg().required().desc(meaning).get();
    }

    /** Lets an option be repeated, and have several values. {@link Arguments#all} reads them. */
    public static Option repeatable(Option option) {
        option.setArgs(Option.UNLIMITED_VALUES);
        return option;
    }

    /** An option without a value. */
    public static Option flag(String shortName, String longName, String meaning) {
        return Option.builder(shortName).longOpt(longName).desc(meaning).get();
    }

    /** Either one broker or the masters of a cluster; exactly one is required. */
    public static OptionGroup brokerOrCluster() {
        return oneOf(
                value("b", "brokerAddr", "on this broker, host:port"),
                value("c", "clusterName", "on every master of this cluster"));
    }

    /** The same for a command that takes all masters if neither is given. */
    public static OptionGroup optionalBrokerOrCluster() {
        OptionGroup group = brokerOrCluster();
        group.setRequired(false);
        return group;
    }

    /** Options of which exactly one is required. */
    public static OptionGroup oneOf(Option... alternatives) {
        OptionGroup group = atMostOneOf(alternatives);
        group.setRequired(true);
        return group;
    }

    /** Options that exclude each other. */
    public static OptionGroup atMostOneOf(Option... alternatives) {
        OptionGroup group = new OptionGroup();
        List.of(alternatives).forEach(group::addOption);
        return group;
    }
}
