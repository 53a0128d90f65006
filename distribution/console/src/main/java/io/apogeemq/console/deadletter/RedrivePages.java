package io.apogeemq.console.deadletter;

import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.group.DeadLetterRedrive;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Starts, lists and stops the redrives of a group. */
public final class RedrivePages {

    private static final int SHOWN = 4;

    /** Who gets the messages. */
    public enum Target {
        /** Only the group that gave them up, through its retry topic. */
        GROUP,
        /** All groups of the topic that each came from. */
        ORIGIN,
        TOPIC
    }

    /** Which dead letters go where. */
    public record Order(
            Selection selection,
            @Doc("Any id of a message, at most 200; its latest dead letter is sent")
                    List<String> id,
            @Doc("Needed to send all dead letters of the group") boolean all,
            @Doc("The group alone, the topics that they came from, or 'topic'") Target target,
            String topic,
            @Doc("Messages a second on each broker") @Default("1000") @Range(min = 1, max = 100_000)
                    int rate,
            @Doc(
                            "Leave out those that were redriven or dismissed; a broker without states sends all")
                    boolean open,
            @Doc("Only count them") boolean dryRun,
            @Doc("Go on although a broker is missing") boolean partial)
            implements Site.MayBeDryRun {}

    /** Names a group. */
    public record Name(String group) {}

    /** Redrives, the latest first. */
    public record Redrives(
            List<Redrive> redrives, @Doc("Why brokers are missing") List<String> problems) {

        public Redrives {
            var oldestFirst = Comparator.comparingLong(Redrive::beganMillis);
            redrives = redrives.stream().sorted(oldestFirst.reversed()).toList();
        }

        /** Whether a redrive has skipped letters that no other broker has fetched since. */
        public boolean hasLeftSome(Redrive own) {
            var fetches = redrives.stream().filter(it -> it.fetchesFor(own));
            return own.skipped() > fetches.mapToLong(Redrive::sent).sum();
        }

        /** Those that run, and the latest few. */
        public List<Redrive> shown() {
            List<Redrive> latest = redrives.subList(0, Math.min(SHOWN, redrives.size()));
            return redrives.stream()
                    .filter(it -> it.state() == Redrive.State.RUNNING || latest.contains(it))
                    .toList();
        }

        public boolean isRunning() {
            return redrives.stream().anyMatch(it -> it.state() == Redrive.State.RUNNING);
        }
    }

    private final AdminClient admin;

    private final Letters letters;
    private final BoundedExecutor followers = new BoundedExecutor("console-redrive", 16, 256);

    /** Why the latest redrive of a group could not be finished, by group and address. */
    private final Map<String, Map<String, MqException>> unfinished = new ConcurrentHashMap<>();

    RedrivePages(Site site, AdminClient admin, Letters letters) {
        this.admin = admin;
        this.letters = letters;
        site.onClose(followers::close);
        site.view("/dlq/{group}/redrives", Name.class, Redrives.class, (call, in) -> of(in.group()))
                .api("Show the progress of the latest redrives of a group");
        site.action("/dlq/{group}/redrives", Order.class, Redrives.class, this::start)
                .readingMessages()
                .form((in, out) -> back(in.selection().group(), out, "dlq.started"))
                .api("Start to send dead letters again");
        site.action("/dlq/{group}/redrives/stop", Name.class, Redrives.class, this::stop)
                .form((in, out) -> back(in.group(), out, "dlq.stopped"))
                .api("Stop the running redrive of a group");
    }

    private static Link back(String group, Redrives result, String done) {
        return Link.to("dlq", group).done(result.problems().isEmpty() ? done : "dlq.partly");
    }

    /** The latest redrives of a group. */
    Redrives of(String group) {
        var answers = letters.brokers(group).ask(broker -> on(broker, group)).requireAny();
        return new Redrives(
                answers.values().stream().flatMap(List::stream).toList(), answers.problems());
    }

    private List<Redrive> on(BrokerNode broker, String group) {
        MqException failure = unfinished.getOrDefault(group, Map.of()).get(broker.address());
        String note = failure == null ? "" : "; not fetched: " + failure.getMessage();
        return admin.deadLetters().redrives(broker.address(), group).redrives().stream()
                .map(it -> Redrive.of(broker.brokerName(), it, note))
                .toList();
    }

    private Redrives stop(Call call, Name name) {
        Change brokers = letters.masters(name.group(), false).change(IfMissing.GO_ON);
        List<Redrive> rows = new ArrayList<>();
        for (var told :
                brokers.ask(it -> admin.deadLetters().stopRedrive(it, name.group())).entrySet()) {
            String broker = brokers.nameOf(told.getKey());
            told.getValue().redrives().forEach(it -> rows.add(Redrive.of(broker, it, "")));
        }
        return new Redrives(rows, Changes.requireAll(call, brokers).problems());
    }

    private Redrives start(Call call, Order order) {
        String group = order.selection().group();
        String target = target(call, order);
        var chosen =
                letters.choose(call, order.selection(), order.id(), order.all(), order.partial());
        Change brokers = chosen.brokers().change(IfMissing.REFUSE.unless(order.partial()));
        var all = new RedriveOrder(group, chosen.filter(), target, order.rate(), order.dryRun());
        RedriveOrder wanted = order.open() ? all.ofOpenLetters() : all;
        List<String> stateless =
                order.open()
                        ? letters.requireOpen(call, chosen, group).brokersWithout()
                        : List.of();
        var redrive = new DeadLetterRedrive(admin, brokers, (address, status) -> {});
        var started = redrive.start(it -> stateless.contains(brokers.nameOf(it)) ? all : wanted);
        List<Redrive> rows = new ArrayList<>();
        started.forEach((address, it) -> rows.add(Redrive.of(brokers.nameOf(address), it, "")));
        try {
            return new Redrives(rows, Changes.requireAll(call, brokers).problems());
        } finally { // those that have started go on
            followers.execute(
                    () -> {
                        redrive.finish(started);
                        var failures = new HashMap<>(brokers.failures());
                        failures.keySet().retainAll(started.keySet());
                        unfinished.put(group, failures);
                    });
        }
    }

    private static String target(Call call, Order order) {
        if (order.topic().isBlank() == (order.target() == Target.TOPIC)) {
            throw new HttpError(400, call.ui().t("dlq.targetTopic"));
        }
        return switch (order.target()) {
            case GROUP -> GroupName.retryTopic(order.selection().group());
            case ORIGIN -> "";
            case TOPIC -> order.topic().strip();
        };
    }
}
