package io.apogeemq.remoting.command;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The table of all that servers do differently for a client, by its language and with the reason.
 *
 * <p>A remoting client and the gRPC SDK of the same language are different programs. A quirk whose
 * name begins with {@code SDK} is asked only with the language of a gRPC call, and any other only
 * with that of a remoting frame. A gateway's own frames say {@code JAVA}.
 */
@SuppressWarnings("ImmutableEnumChecker") // the sets never change
public enum ClientQuirk {
    // The remoting client for Java.

    /**
     * Version 5.0.0, as in Spring's starter 2.2.3, always asks that a new group does not begin at offset 0. It would
     * miss the messages that arrive while it starts, so it is answered like the other versions.
     */
    ALWAYS_REFUSES_OFFSET_ZERO(LanguageCode.JAVA, "413"), // that version's number in a frame

    // The remoting client for Go.

    /**
     * Version 2.1.2 takes any answer to a message that it sends back for a success, and commits. After a timeout
     * it consumes the message again, so it gets no refusal. Later versions look the same on the wire.
     */
    TAKES_REFUSED_SEND_BACK_AS_DONE(LanguageCode.GO),

    /** It takes a failed message to no other master, so one that {@code brokerPermission} has closed still takes it. */
    RETRIES_AT_ONE_MASTER(LanguageCode.GO),

    /** It drops its queues if the list of members is refused, and keeps them after a timeout. So it gets no refusal. */
    TAKES_REFUSED_MEMBERS_AS_NONE(LanguageCode.GO),

    /**
     * It waits 30 seconds for a pull whose connection has closed, but only three after a refusal. So its pulls are
     * refused before a broker closes connections. The client for C++ waits too, but repeats a refused pull at once.
     */
    WAITS_FOR_CUT_OFF_PULL(LanguageCode.GO),

    // The remoting client for C++, which the remoting clients for Python contain.

    /**
     * Before version 1.2.5, as in Python's rocketmq 0.4.4, it commits a message that it could not send back, also
     * after a timeout. So a master that is closed for sends still takes the message, and after other refusals the
     * server tries again in the client's place. No server can save a retry that was never sent. Later versions retry
     * by themselves, and may then get the message twice.
     */
    GIVES_UP_SEND_BACK(LanguageCode.CPP),

    /**
     * It takes a refused query of its offset for a new group's, and skips the backlog. So it gets the offset -2,
     * after which it asks again.
     */
    TAKES_REFUSED_OFFSET_AS_NONE(LanguageCode.CPP),

    /** It expects reset offsets as a list, so it gets no notice that has them as a map. */
    READS_RESETS_AS_LIST(LanguageCode.CPP),

    /**
     * It hangs if a notice makes it take back a queue whose last pull still waits, which happens while the lists of
     * brokers differ. So it is not told when its group changes, and rebalances by itself every 10 s.
     */
    HANGS_ON_REBALANCE_NOTICES(LanguageCode.CPP),

    // The gRPC SDKs.

    /** It replaces a lost telemetry stream only for a new endpoint, so one round of routes spells its endpoint differently. */
    SDK_OPENS_STREAM_FOR_NEW_ENDPOINT(LanguageCode.PYTHON),

    /** It reads a retry policy only as a list of whole seconds, so it gets every policy as such a list, rounded up. */
    SDK_READS_RETRIES_AS_LIST(LanguageCode.PYTHON),

    /** It waits a second for every retry of an exponential policy, and skips the first delay of a list. So it gets a list with that delay twice. */
    SDK_SKIPS_FIRST_DELAY(LanguageCode.CPP),

    /** It reads only exponential retry policies, so it gets the one that is closest to a list. */
    SDK_READS_RETRIES_AS_CURVE(LanguageCode.NODE_JS),

    /** Version 1.0.8 takes the seconds of a retry policy for milliseconds, so it gets them multiplied by 1,000. */
    SDK_READS_SECONDS_AS_MILLIS(LanguageCode.NODE_JS, "1.0.8"),

    /** Apache's older tools have no name for its language, so those before 5.4.0 are told OTHER. */
    SDK_IS_UNKNOWN_TO_OLD_TOOLS(LanguageCode.NODE_JS, LanguageCode.RUST),

    /** It ends a call at a response above 4 MiB, so a larger message becomes a dead letter. */
    SDK_REJECTS_LARGE_RESPONSES(LanguageCode.NODE_JS, LanguageCode.DOTNET, LanguageCode.RUST),

    /** It reads responses of any size, so a large message needs no receive of its own. */
    SDK_READS_ANY_SIZE(LanguageCode.JAVA),

    /** It unpacks the bodies of remoting producers, so it gets those that are too large for the gateway to unpack. */
    SDK_UNPACKS_BODIES(LanguageCode.JAVA, LanguageCode.GO),

    /** It unpacks only zlib and gzip, so such a body in another format becomes a dead letter. */
    SDK_UNPACKS_ONLY_ZLIB(LanguageCode.GO),

    /** Its start fails if its settings are refused, so it hears of a missing group then. Others might wait for ever. */
    SDK_REPORTS_REFUSED_SETTINGS(LanguageCode.JAVA),

    /** From version 5.1.4 on, its start fails too if its settings are refused. Version 5.1.3 calls itself 5.0.1-rc1, and would hang. */
    SDK_REPORTS_REFUSED_SETTINGS_IF_NEW(LanguageCode.GO, "5.1.4+"),

    /** A test shows that its orderly push consumer works through a batch in turn, also after a failure. All others get one message a receive. */
    SDK_CONSUMES_BATCH_IN_TURN(LanguageCode.JAVA, LanguageCode.PYTHON, LanguageCode.NODE_JS),

    /** A test shows the same for its lite push consumer in an orderly group. All other lite push consumers get one message a receive. */
    SDK_CONSUMES_LITE_BATCH_IN_TURN(LanguageCode.JAVA, LanguageCode.PYTHON, LanguageCode.NODE_JS),

    /** Its push consumer repeats a refused change of the invisible time for ever. So it gets no refusal for a lease that is gone. */
    SDK_REPEATS_REFUSED_CHANGE(LanguageCode.GO),

    /**
     * Any error for its answer to a check of a transaction ends its process, so it gets none. It does not say that it
     * answers a check, so the id of a check has a mark.
     */
    SDK_DIES_OF_REFUSED_CHECK(LanguageCode.DOTNET),

    /**
     * It announces no termination, and its connection outlives its clients. So a client has left when it has ended its
     * telemetry stream and has no open call.
     */
    SDK_LEAVES_SILENTLY(LanguageCode.CPP),

    /** It shows the id of a check to the application, so it gets no mark in that id when its rollback does not count. */
    SDK_SHOWS_ID_OF_CHECK(LanguageCode.RUST),

    /** It may receive on a connection that has not seen its settings. There it gets ordered messages one at a time. */
    SDK_RECEIVES_APART_FROM_SETTINGS(LanguageCode.NODE_JS, LanguageCode.DOTNET, LanguageCode.RUST);

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    private final Set<LanguageCode> languages;
    private final String versions; // empty: all

    ClientQuirk(LanguageCode first, LanguageCode... others) {
        this.languages = EnumSet.of(first, others);
        this.versions = "";
    }

    /**
     * For a remedy that would harm the other releases.
     *
     * @param versions one version; with a plus behind it also all later ones
     */
    ClientQuirk(LanguageCode language, String versions) {
        this.languages = EnumSet.of(language);
        this.versions = versions;
    }

    /** Whether the client of this language has the quirk. */
    public boolean appliesTo(LanguageCode language) {
        return languages.contains(language);
    }

    /** Whether this release of a client has the quirk. */
    public boolean appliesTo(LanguageCode language, String version) {
        return appliesTo(language)
                && (versions.isEmpty()
                        || versions.equals(version)
                        || (versions.endsWith("+")
                                && Arrays.compare(numbersOf(version), numbersOf(versions)) >= 0));
    }

    private static int[] numbersOf(String version) {
        return NUMBER.matcher(version)
                .results()
                .limit(3)
                .mapToInt(it -> Integer.parseInt(it.group()))
                .toArray();
    }
}
