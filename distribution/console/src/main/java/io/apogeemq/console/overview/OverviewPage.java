package io.apogeemq.console.overview;

import io.apogeemq.admin.cluster.ZoneSafety;
import io.apogeemq.admin.cluster.contents.GroupSummaries;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.NoInput;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.api.RecordJson;
import io.apogeemq.console.broker.Broker;
import io.apogeemq.console.broker.BrokerDirectory;
import io.apogeemq.console.broker.Node;
import io.apogeemq.console.broker.NodeChange;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.topic.Topic;
import io.apogeemq.console.topic.TopicDirectory;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** The first page: is the cluster well, and what does it do? */
public final class OverviewPage {
    private static final Duration DIAGNOSIS_AGE = Duration.ofSeconds(10);
    private static final Duration DIAGNOSIS_AGE_AT_OPENING = Duration.ofSeconds(2);
    private static final int TOP_ROWS = 5;

    /** How far the charts go back. */
    public record Query(@Default("15") @Range(min = 1, max = 360) int minutes) {}

    /** A group that is behind. */
    public record Behind(String group, long lag, OptionalLong oldestAgeMillis) {}

    /** The points of the charts, oldest first. */
    public record Chart(long stepMillis, List<Sample> samples) {
        /** For the script that draws it. */
        public String json() {
            return WireJson.text(RecordJson.of(this));
        }
    }

    /** The cluster at a glance. */
    public record Overview(
            int brokers,
            List<Broker> brokersDown,
            @Doc("Empty unless the servers are those of mqnode") List<Node> nodes,
            @Doc("Present while nodes are being added or removed") Optional<NodeChange> nodeChange,
            @Doc("Whether any one zone may fail; absent if the nodes have no zones")
                    Optional<ZoneSafety.Verdict> zones,
            @Doc("Messages stored a second, over the last minute") double inTps,
            @Doc("Messages delivered a second, over the last minute") double outTps,
            @Doc("Messages consumed a second, over the last minute") OptionalDouble consumedTps,
            @Doc("The used share of the fullest disk") OptionalDouble diskRatio,
            @Doc("Application topics") int topics,
            int groups,
            long lag,
            long deadLetters,
            @Doc("Those that are neither redriven nor dismissed") long openDeadLetters,
            List<Topic> busiestTopics,
            List<Behind> groupsBehind,
            Chart history,
            @Doc("Why brokers are missing from the sums") List<String> problems,
            @Doc("The user may see none of the figures") boolean denied,
            @PageOnly Optional<Examined> diagnosis,
            @PageOnly boolean isExamining) {}

    /** @param millis when the doctor began */
    public record Examined(long millis, Diagnosis diagnosis) {}

    private final Cached<BrokerDirectory> brokers;
    private final Cached<TopicDirectory> topics;
    private final Cached<GroupDirectory> groups;
    private final Cached<Examined> diagnosis;
    private final History history = new History();
    private final Sampler sampler;

    public OverviewPage(
            Site site,
            Doctor doctor,
            Cached<BrokerDirectory> brokers,
            Cached<TopicDirectory> topics,
            Cached<GroupDirectory> groups,
            TrendPages trends) {
        this.brokers = brokers;
        this.topics = topics;
        this.groups = groups;
        this.diagnosis =
                site.cached(
                        DIAGNOSIS_AGE,
                        () -> new Examined(System.currentTimeMillis(), doctor.examine()),
                        any -> isLarge());
        this.sampler = new Sampler(history, brokers, groups, topics, trends, diagnosis::forget);
        site.onClose(sampler::close);
        site.texts("overview");
        site.asset("charts.js");
        site.asset("overview.css");
        site.view("/", Query.class, Overview.class, this::overview)
                .page("overview/page.jte")
                .api("/overview", "Show the load of the cluster, now and in the last hours");
        site.view(
                        "/doctor",
                        NoInput.class,
                        JsonBody.class,
                        (call, none) -> diagnosis.get().diagnosis().json(call.ui().locale()))
                .api("Check the cluster, with the answer of 'mqadmin doctor --output json'");
    }

    private boolean isLarge() {
        return sampler.isLarge();
    }

    private Overview overview(Call call, Query query) {
        sampler.watched();
        if (call.opensPage()) {
            diagnosis.renew(DIAGNOSIS_AGE_AT_OPENING);
        }
        // Starts all readings before it waits for any.
        List.of(brokers, topics, groups).forEach(Cached::prepare);
        BrokerDirectory allBrokers = brokers.get();
        TopicDirectory allTopics = topics.get();
        GroupDirectory allGroups = groups.get();
        boolean isDenied = Sampler.isDenied(allBrokers, allGroups);
        List<Topic> ofApplications =
                allTopics.topics().stream()
                        .filter(topic -> topic.kind() == Topic.Kind.APPLICATION)
                        .toList();
        Duration range = Duration.ofMinutes(query.minutes());
        return new Overview(
                allBrokers.brokers().size(),
                allBrokers.down(),
                allBrokers.nodes(),
                allBrokers.change(),
                allBrokers.zones(),
                Sampler.inTps(allBrokers, allTopics.topics()),
                Sampler.outTps(allBrokers, allGroups),
                allGroups.consumedTps(),
                allBrokers.fullestDisk(),
                ofApplications.size(),
                allGroups.groups().size(),
                allGroups.groups().stream().mapToLong(GroupSummaries::lag).sum(),
                allGroups.groups().stream().mapToLong(it -> it.deadLetters().count()).sum(),
                allGroups.groups().stream().mapToLong(it -> it.deadLetters().open()).sum(),
                busiest(ofApplications),
                mostBehind(allGroups.groups()),
                new Chart(
                        History.step(range).toMillis(),
                        history.points(range, System.currentTimeMillis())),
                allGroups.problems().isEmpty() ? allTopics.problems() : allGroups.problems(),
                isDenied,
                isDenied ? Optional.empty() : diagnosis.soon(),
                diagnosis.isBeingRead());
    }

    private static List<Topic> busiest(List<Topic> all) {
        return all.stream()
                .sorted(
                        Comparator.comparingDouble((Topic topic) -> -topic.inTps().orElse(0))
                                .thenComparingLong(topic -> -topic.messages().orElse(0)))
                .limit(TOP_ROWS)
                .toList();
    }

    private static List<Behind> mostBehind(List<GroupSummary> all) {
        return GroupSummaries.behind(all)
                .limit(TOP_ROWS)
                .map(
                        it ->
                                new Behind(
                                        it.group(),
                                        GroupSummaries.lag(it),
                                        it.lag().oldestAgeMillis()))
                .toList();
    }
}
