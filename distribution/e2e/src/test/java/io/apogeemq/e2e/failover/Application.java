package io.apogeemq.e2e.failover;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.diary.Diary;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.sdk.SdkProcess;
import io.apogeemq.node.ClusterPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A program that sends and consumes in every way that its client has, and writes a {@link Diary}. */
public enum Application {
    APACHE4(Way.POP, Way.ORDERLY_POP, Way.SIMPLE),
    APACHE51(Way.ORDERLY_POP, Way.SIMPLE),
    APACHE5(Way.ORDERLY_POP, Way.SIMPLE, Way.CHAT, Way.LITE),
    SDK(
            Way.ONE_WAY,
            Way.REQUEST,
            Way.REPLIER,
            Way.PULL,
            Way.POP,
            Way.ORDERLY_POP,
            Way.SEND_BACK,
            Way.BATCH,
            Way.BROADCAST),
    OURS(Way.SIMPLE),
    /** Apache's 5.5 with only plain sends, timers, retries and transactions that wait for their check. */
    TIMED;

    /** How often clients fetch routes and send heartbeats, unless they are told otherwise. */
    public static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(30);

    /** Settings of nodes that {@link #TIMED} needs, since only a check commits its transactions. */
    public static final Map<String, String> QUICK_CHECKS =
            Map.of(
                    "transactionTimeOut",
                    "500",
                    "transactionCheckInterval",
                    "250",
                    "transactionCheckMax",
                    "10000");

    private static final String SCENARIO = "default-clients";
    private static final String BY_SET = "-Dtraffic.bySet=true";
    private static final String ORDERED = "-Dtraffic.ordered=true";
    private static final String ALL_KINDS = "-Dtraffic.allKinds=true";
    private static final String BESIDE_APACHE = "-Dtraffic.besideApache=";
    private static final String LONG_TIMERS = "-Dtraffic.longTimers=true";

    private final List<Way> lacks;

    /** Where the applications run, and how they reach the cluster. With a user they also use TLS. */
    public record Site(
            Host host,
            String nameServers,
            String endpoints,
            Credentials user,
            List<String> javaOptions) {
        public static Site of(ThreeNodes nodes, Host host) {
            return new Site(
                    host,
                    nodes.addresses(ClusterPlan.NAME_SERVER_PORT),
                    nodes.ipAddresses(ClusterPlan.GRPC_PORT),
                    nodes.administrator(),
                    nodes.optionsOfApachesClient());
        }

        /** Without TLS, a user and gateways. */
        static Site open(Host host, String nameServers) {
            return new Site(host, nameServers, "", Credentials.NONE, List.of());
        }

        /** Where applications use only the light ways of {@link Way#BY_SET}. */
        public Site bySet() {
            return with(BY_SET);
        }

        /** Where applications only send by key and consume in order. */
        public Site ordered() {
            return with(ORDERED);
        }

        /** Where an application is only a third member of the groups that have two. Its stop closes them. */
        Site asGuest() {
            return with("-Dtraffic.guest=true");
        }

        /** Where the SDK dials only the first gateways. */
        public Site gateways(int nodes) {
            return new Site(host, nameServers, first(nodes).endpoints, user, javaOptions);
        }

        /** Where {@link Application#TIMED} also sets timers that outlast several restarts. */
        public Site withLongTimers() {
            return with(LONG_TIMERS);
        }

        /** Where each way pauses so long between two sends. Otherwise it is 250 ms. */
        public Site pausing(int millis) {
            return with("-Dtraffic.pauseMillis=" + millis);
        }

        /** Where Apache's 5.5, the SDK and our client add the ways of {@link Way#OTHER_KINDS}. */
        public Site withAllKinds() {
            return with(ALL_KINDS);
        }

        /** Where Apache's clients also broadcast and leave transactions open, and use only what that major release has. */
        Site besideApache(int release) {
            return with(BESIDE_APACHE + release);
        }

        Site with(String option) {
            return new Site(
                    host,
                    nameServers,
                    endpoints,
                    user,
                    Stream.concat(javaOptions.stream(), Stream.of(option)).toList());
        }

        /** Starts a program of the tests that makes much traffic. */
        OsProcess run(Class<?> main, Path folder, List<String> arguments) {
            return run(main, folder, arguments, 4); // only the second compiler makes TLS fast
        }

        /** The same for one that makes little. */
        public OsProcess runLightly(Class<?> main, Path folder, List<String> arguments) {
            return run(main, folder, arguments, 1);
        }

        private OsProcess run(Class<?> main, Path folder, List<String> arguments, int compilers) {
            List<String> command =
                    QuickJvm.command(
                            "-Xmx768m",
                            "-XX:TieredStopAtLevel=" + compilers,
                            "-cp",
                            System.getProperty("java.class.path"),
                            main.getName());
            command.addAll(arguments);
            command.addAll(1, javaOptions);
            command.addAll(0, host.launcher());
            return OsProcess.start(main.getSimpleName(), folder, userVariables(), command);
        }

        private Map<String, String> userVariables() {
            return Map.of(
                    Credentials.ACCESS_KEY_VARIABLE,
                    user.accessKey(),
                    Credentials.SECRET_KEY_VARIABLE,
                    user.secretKey());
        }

        /** With the addresses of the first nodes only. */
        public Site first(int nodes) {
            UnaryOperator<String> cut =
                    all -> String.join(";", List.of(all.split(";")).subList(0, nodes));
            return new Site(host, cut.apply(nameServers), cut.apply(endpoints), user, javaOptions);
        }
    }

    /** @param process its {@code toString} has the last output */
    record Running(Runnable stopSending, Runnable kill, Object process) {}

    Application(Way... lacks) {
        this.lacks = List.of(lacks);
    }

    public static Application[] usual() {
        return new Application[] {APACHE4, APACHE5, SDK, OURS};
    }

    public static List<Application> chosenOr(Application... usual) {
        String chosen = System.getProperty("nodes.applications", "").toUpperCase(Locale.ROOT);
        return chosen.isEmpty()
                ? List.of(usual)
                : Stream.of(chosen.split(",", -1)).map(Application::valueOf).toList();
    }

    Set<Way> ways(Site site) {
        if (site.javaOptions.contains(BY_SET)) {
            return Way.BY_SET;
        }
        if (site.javaOptions.contains(ORDERED)) {
            return Set.of(Way.SELECTOR, this == OURS ? Way.ORDERLY_POP : Way.ORDERLY);
        }
        if (this == TIMED) {
            Set<Way> ways =
                    EnumSet.of(
                            Way.SYNC, Way.ONE_SET, Way.TIMER, Way.CHECKED, Way.PUSH, Way.SEND_BACK);
            if (site.javaOptions.contains(LONG_TIMERS)) {
                ways.add(Way.LONG_TIMER);
            }
            return ways;
        }
        Set<Way> ways = EnumSet.complementOf(EnumSet.copyOf(lacks));
        ways.removeAll(Way.BY_SET);
        ways.remove(Way.LONG_TIMER);
        if (!site.javaOptions.contains(ALL_KINDS)) {
            ways.removeAll(Way.OTHER_KINDS);
        }
        if (site.javaOptions.contains(BESIDE_APACHE + 4)) {
            ways.addAll(List.of(Way.BATCH, Way.BROADCAST, Way.CHECKED));
            ways.removeAll(this == APACHE4 ? Set.of() : Set.of(Way.POP, Way.PULL));
        } else if (site.javaOptions.contains(BESIDE_APACHE + 5)) {
            ways.addAll(List.of(Way.BATCH, Way.BROADCAST, Way.CHECKED, Way.TIMER));
        }
        return ways;
    }

    String prefix() {
        return this + "-";
    }

    Running start(Site site, Path diary, Duration interval) {
        return switch (this) {
            case APACHE4 -> startApaches(Peer.ROCKETMQ_4, site, diary, interval);
            case APACHE51 -> startApaches(Peer.ROCKETMQ_5_1, site, diary, interval);
            case APACHE5 -> startApaches(Peer.ROCKETMQ_5, site, diary, interval);
            case TIMED ->
                    startApaches(
                            Peer.ROCKETMQ_5, site.with("-Dtraffic.timed=true"), diary, interval);
            case SDK -> startSdk(site, diary);
            case OURS -> startOurs(site, diary, interval);
        };
    }

    private Running startApaches(Peer peer, Site site, Path diary, Duration interval) {
        List<String> options = new ArrayList<>(site.javaOptions);
        if (!interval.equals(DEFAULT_INTERVAL)) {
            options.add("-Drocketmq.client.rebalance.waitInterval=" + interval.toMillis());
        }
        var witness =
                PeerProcess.start(site.host, peer, diary.getParent(), site.nameServers, options);
        if (site.user.isPresent()) {
            witness.signAs(site.user);
        }
        witness.begin(SCENARIO);
        witness.say(prefix() + " " + interval.toMillis() + " " + ways(site).contains(Way.POP));
        witness.say(diary.toString());
        Runnable stop =
                () -> {
                    witness.say("stop");
                    witness.end(SCENARIO);
                };
        return new Running(stop, witness::close, witness);
    }

    private Running startSdk(Site site, Path diary) {
        List<String> options = new ArrayList<>(QuickJvm.OPTIONS);
        options.add("-Xmx256m");
        options.addAll(site.javaOptions);
        String release = System.getProperty("nodes.sdk", SdkProcess.NEWEST);
        var witness = new SdkProcess(site.host, release, diary.getParent(), options);
        String settings =
                "endpoints=%s prefix=%s diary=%s timeoutSeconds=%d"
                        .formatted(
                                site.endpoints,
                                prefix(),
                                diary,
                                Integer.getInteger("nodes.sdkTimeout", 3));
        if (site.user.isPresent()) {
            settings +=
                    " tls=true accessKey=%s secretKey=%s"
                            .formatted(site.user.accessKey(), site.user.secretKey());
        }
        SdkProcess.Play play = witness.begin(SCENARIO, settings);
        Runnable stop =
                () -> {
                    play.stop();
                    play.end();
                };
        return new Running(stop, witness::close, play);
    }

    private Running startOurs(Site site, Path diary, Duration interval) {
        List<String> command =
                QuickJvm.command(
                        "-Xmx160m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OurApplication.class.getName(),
                        site.nameServers,
                        prefix(),
                        diary.toString());
        if (!interval.equals(DEFAULT_INTERVAL)) {
            command.add(Long.toString(interval.toMillis()));
        }
        command.addAll(1, site.javaOptions);
        command.addAll(0, site.host.launcher());
        OsProcess process =
                OsProcess.start("ours", diary.getParent(), site.userVariables(), command);
        Runnable stop =
                () -> {
                    process.writeLine("stop");
                    process.awaitLine("stopped"::equals, "that it has stopped sending");
                };
        return new Running(stop, process::close, process);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
