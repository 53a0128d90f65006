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
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The recorded steps by which topics and brokers grow and shrink, and the work that those steps wait
 * for. Only ApogeeMQ's brokers know these requests. Threads and errors: see {@link AdminClient}.
 */
public final class Growth {
    private static final String AFTER_ALL_TOPICS = "~";

    private final AdminCalls calls;

    Growth(AdminCalls calls) {
        this.calls = calls;
    }

    /** The plans in which a broker takes part. Slaves answer too. */
    public List<GrowthPlan> plans(String brokerAddress) {
        return calls.ask(
                        "the request for the plans of growth",
                        brokerAddress,
                        RequestCode.GET_GROWTH_PLANS)
                .as(GrowthPlanList.class)
                .plans();
    }

    /** The plan of one topic, or of {@link GrowthPlan#WHOLE_BROKER}. */
    public Optional<GrowthPlan> plan(String brokerAddress, String topic) {
        return calls
                .ask(
                        "the request for the plans of growth",
                        brokerAddress,
                        RequestCode.GET_GROWTH_PLANS,
                        new TopicHeader(topic))
                .as(GrowthPlanList.class)
                .plans()
                .stream()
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
        return ask(masterAddress, topic, "").topics().stream().findFirst();
    }

    /** All topics of a broker but the system topics, by name. */
    public List<TopicWork> topics(String masterAddress) {
        List<TopicWork> all = new ArrayList<>();
        String after = "";
        do {
            PendingWork part = ask(masterAddress, "", after);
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
        return ask(masterAddress, "", AFTER_ALL_TOPICS).sends();
    }

    private PendingWork ask(String address, String topic, String after) {
        var header = new PendingWorkRequestHeader(topic, after);
        return calls.ask("the pending work", address, RequestCode.GET_PENDING_WORK, header)
                .as(PendingWork.class);
    }
}
