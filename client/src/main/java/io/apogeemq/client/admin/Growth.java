package io.apogeemq.client.admin;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthPlanList;
import io.apogeemq.remoting.protocol.growth.GrowthStep;
import io.apogeemq.remoting.protocol.growth.PendingWork;
import io.apogeemq.remoting.protocol.growth.PendingWorkRequestHeader;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The recorded steps by which topics and brokers grow and shrink, and the work that those steps wait
 * for. Only ApogeeMQ's brokers know these requests. Threads and errors: see {@link AdminClient}.
 */
public final class Growth {
    private static final String AFTER_ALL_TOPICS = "~";
    private static final int PAGE = 1000;

    /**
     * Messages that a broker has accepted, and has yet to put into their topic. A number is 0 only if
     * there are none; any other is an estimate.
     *
     * @param delayed includes retries
     */
    public record Undelivered(long delayed, long transactions) {}

    private final AdminCalls calls;
    private final Timers timers;
    private final Transactions transactions;

    Growth(AdminCalls calls, Transactions transactions) {
        this.calls = calls;
        this.timers = new Timers(calls);
        this.transactions = transactions;
    }

    /** The plans in which a broker takes part. Slaves answer too. */
    public List<GrowthPlan> plans(String brokerAddress) {
        return calls.ask("the plans of growth", brokerAddress, RequestCode.GET_GROWTH_PLANS)
                .as(GrowthPlanList.class)
                .plans();
    }

    /** The plan of one topic, or of {@link GrowthPlan#WHOLE_BROKER}. Earlier releases answer with all plans. */
    public Optional<GrowthPlan> plan(String brokerAddress, String topic) {
        return calls
                .ask(
                        "the plans of growth",
                        brokerAddress,
                        RequestCode.GET_GROWTH_PLANS,
                        new TopicHeader(topic))
                .as(GrowthPlanList.class)
                .plans()
                .stream()
                .filter(it -> it.topic().equals(topic))
                .findAny();
    }

    /**
     * Records a step, and waits until it is confirmed and in the routes. Can be repeated.
     *
     * @return a warning for the operator; usually empty
     */
    public String record(String masterAddress, GrowthStep step) {
        return calls.ask(
                        "a step of " + step.plan().command(),
                        masterAddress,
                        RequestCode.RECORD_GROWTH_STEP,
                        step.toJson())
                .remark();
    }

    /** Deletes the topic of a plan on one broker, and so ends the plan. Does nothing if the plan has ended there. */
    public void deleteTopic(String masterAddress, GrowthPlan plan) {
        CommandHeader header =
                out -> {
                    new TopicHeader(plan.topic()).write(out);
                    out.put(GrowthPlan.ID_FIELD, plan.id());
                };
        String what = "deletion of topic '" + plan.topic() + "'";
        calls.ask(what, masterAddress, RequestCode.DELETE_TOPIC_IN_BROKER, header);
    }

    /** Empty if the broker does not have the topic, or it is a system topic. */
    public Optional<TopicWork> topic(String masterAddress, String topic) {
        return ask(masterAddress, topic, "", PendingWorkRequestHeader.NO_DELAYED).topics().stream()
                .findFirst();
    }

    /** All topics of a broker but the system topics, by name. */
    public List<TopicWork> topics(String masterAddress) {
        List<TopicWork> all = new ArrayList<>();
        String after = "";
        do {
            PendingWork part = ask(masterAddress, "", after, PendingWorkRequestHeader.NO_DELAYED);
            all.addAll(part.topics());
            after = part.continueAfter();
        } while (!after.isEmpty());
        return all;
    }

    /** The settings of all topics and groups of a broker. */
    public List<Setting> settings(String brokerAddress) {
        return settings(brokerAddress, SettingScope.ALL);
    }

    /** Some of them. */
    public List<Setting> settings(String brokerAddress, SettingScope scope) {
        return calls
                .ask(
                        "the list of settings",
                        brokerAddress,
                        RequestCode.GET_SETTINGS,
                        scope.toJson())
                .as(Setting::listOf)
                .stream()
                .filter(scope::has)
                .toList();
    }

    /** Sets them one after the other. Can be repeated. */
    public void putSettings(String masterAddress, List<Setting> settings) {
        calls.ask(
                "a change of settings",
                masterAddress,
                RequestCode.PUT_SETTINGS,
                Setting.toJson(settings));
    }

    /**
     * Call before asking for the ends of the queues: a message that is delivered meanwhile is then
     * counted there.
     *
     * @param topic empty: all that the broker holds
     */
    public List<Work> unfinished(String masterAddress, String topic) {
        return calls.ask(
                        "the unfinished work",
                        masterAddress,
                        RequestCode.GET_UNFINISHED_WORK,
                        new TopicHeader(topic))
                .as(Work::listOf);
    }

    /** Number of messages that a broker has taken since its start. */
    public long sends(String masterAddress) {
        return counters(masterAddress, "", PendingWorkRequestHeader.NO_DELAYED).sends();
    }

    /**
     * A part of {@link #unfinished}, which brokers of earlier releases tell too.
     *
     * @param topic empty: all
     */
    public Undelivered undelivered(String masterAddress, String topic) {
        long open = openTransactions(masterAddress, topic);
        // A timer that is put off while the list is read comes back behind this offset.
        long timersFrom =
                counters(masterAddress, topic, PendingWorkRequestHeader.NO_DELAYED).timersFrom();
        long listed = listedTimers(masterAddress, topic);
        return new Undelivered(listed + counters(masterAddress, topic, timersFrom).delayed(), open);
    }

    private long openTransactions(String address, String topic) {
        if (topic.isEmpty()) {
            return transactions.open(address, 0, 1).open();
        }
        long found = 0;
        long next = 0;
        while (found == 0 && next != OpenTransactionList.END) {
            OpenTransactionList part = transactions.open(address, next, PAGE);
            found = part.transactions().stream().filter(it -> it.topic().equals(topic)).count();
            next = part.nextOffset();
        }
        return found;
    }

    /** The list leaves out what is recalled, or meant for a deleted topic. */
    private long listedTimers(String address, String topic) {
        long next = 0;
        while (next != WaitingTimerList.END) {
            WaitingTimerList part = timers.waiting(address, topic, next, PAGE);
            if (!part.timers().isEmpty()) {
                return Math.max(part.timers().size(), topic.isEmpty() ? part.waiting() : 0);
            }
            next = part.nextSecond();
        }
        return 0;
    }

    private PendingWork counters(String address, String topic, long timersFrom) {
        return ask(address, topic, AFTER_ALL_TOPICS, timersFrom);
    }

    private PendingWork ask(String address, String topic, String after, long timersFrom) {
        var header = new PendingWorkRequestHeader(topic, after, timersFrom);
        return calls.ask("the pending work", address, RequestCode.GET_PENDING_WORK, header)
                .as(PendingWork.class);
    }
}
