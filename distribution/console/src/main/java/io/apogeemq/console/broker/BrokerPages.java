package io.apogeemq.console.broker;

import io.apogeemq.admin.finding.Asked;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.NameFilter;
import io.apogeemq.console.frame.Page;
import io.apogeemq.console.frame.Paging;
import io.apogeemq.console.frame.Site;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.replica.BrokerEpochs;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/** The list of brokers, and one broker name with its replication, status and settings. */
public final class BrokerPages {
    /** RocketMQ's brokers hand out their credentials with their settings. */
    private static final Pattern SECRET_NAME =
            Pattern.compile(
                    "(?i)passw|secret|credential|token$|accesskey|privatekey|authenticationUser"
                            + "|ExporterHeader");

    private static final Pattern SECRET_VALUE = Pattern.compile("(?i)://[^/@]+@|passw\\w*\"?[=:]");

    private static final Map<String, Comparator<Broker>> COLUMNS =
            Map.of(
                    "name", Comparator.comparing(Broker::brokerName),
                    "in", byLoad(Broker.Load::inTps),
                    "out", byLoad(Broker.Load::outTps),
                    "disk", byLoad(load -> load.diskRatio().orElse(0)));

    /** Which brokers to list. */
    public record Query(@Doc("A part of a name, cluster or address") String q, Paging paging) {}

    /** A page of brokers. */
    public record Listing(Page<Broker> brokers) {}

    /** A broker name. */
    public record Name(String broker) {}

    /**
     * The members of a broker name.
     *
     * @param replication as its master tells it, or else a slave
     */
    public record Members(
            String brokerName,
            List<Broker> members,
            Optional<HaStatus> replication,
            @Doc("Which master wrote which part of the log") List<BrokerEpochs.Epoch> epochs) {}

    /** Which rows of which member to show. */
    public record RowQuery(
            String broker,
            @Doc("The brokerId; by default the lowest") OptionalLong id,
            @Doc("A part of a key") String q) {}

    /** The status or the settings of one member. Secrets are masked. */
    public record Rows(
            Broker member, @PageOnly List<Broker> members, SortedMap<String, String> values) {}

    private final Cluster cluster;
    private final Cached<BrokerDirectory> directory;

    public BrokerPages(Site site, AdminClient admin, Cached<BrokerDirectory> directory) {
        this.cluster = admin.cluster();
        this.directory = directory;
        site.texts("broker");
        site.view("/brokers", Query.class, Listing.class, (call, query) -> list(query))
                .page("broker/list.jte")
                .api("List brokers, with their load and replication");
        site.view("/brokers/{broker}", Name.class, Members.class, this::members)
                .page("broker/members.jte")
                .api("Show the members of a broker name, and their replication");
        site.view(
                        "/brokers/{broker}/status",
                        RowQuery.class,
                        Rows.class,
                        (call, query) -> rows(call, query, cluster::brokerStatus))
                .page("broker/rows.jte")
                .api("Show the status of a broker");
        site.view(
                        "/brokers/{broker}/settings",
                        RowQuery.class,
                        Rows.class,
                        (call, query) -> rows(call, query, cluster::brokerConfig))
                .page("broker/rows.jte")
                .api("Show the settings of a broker");
    }

    /** The value, or stars if it may be a secret. */
    static String masked(String key, String value) {
        boolean isSecret = SECRET_NAME.matcher(key).find() || SECRET_VALUE.matcher(value).find();
        return isSecret && !value.isEmpty() ? "******" : value;
    }

    private Listing list(Query query) {
        List<Broker> wanted =
                directory.get().brokers().stream().filter(it -> matches(it, query.q())).toList();
        return new Listing(query.paging().of(wanted, COLUMNS, "name"));
    }

    private static boolean matches(Broker broker, String typed) {
        return NameFilter.matches(broker.brokerName(), typed)
                || NameFilter.matches(broker.cluster(), typed)
                || NameFilter.matches(broker.address(), typed);
    }

    private Members members(Call call, Name name) {
        List<Broker> members = named(call, name.broker());
        Optional<String> address =
                members.stream()
                        .filter(member -> member.state() == Broker.State.UP)
                        .map(Broker::address)
                        .findFirst();
        Optional<HaStatus> replication =
                address.flatMap(it -> Asked.of(it, () -> cluster.haStatus(it)).answer());
        // Brokers without a controller refuse to tell epochs.
        Optional<BrokerEpochs> epochs =
                address.flatMap(it -> Asked.of(it, () -> cluster.epochs(it)).answer());
        return new Members(
                name.broker(),
                members,
                replication,
                epochs.map(BrokerEpochs::epochs).orElse(List.of()));
    }

    private Rows rows(Call call, RowQuery query, Function<String, Map<String, String>> read) {
        List<Broker> members =
                named(call, query.broker()).stream()
                        .filter(member -> member.state() != Broker.State.GONE)
                        .toList();
        Broker member =
                members.stream()
                        .filter(it -> it.brokerId() == query.id().orElse(it.brokerId()))
                        .findFirst()
                        .orElseThrow(() -> unknown(call, query.broker()));
        SortedMap<String, String> values = new TreeMap<>();
        read.apply(member.address())
                .forEach(
                        (key, value) -> {
                            if (NameFilter.matches(key, query.q())) {
                                values.put(key, masked(key, value));
                            }
                        });
        return new Rows(member, members, values);
    }

    private List<Broker> named(Call call, String brokerName) {
        List<Broker> members = directory.get().named(brokerName);
        if (members.isEmpty()) {
            throw unknown(call, brokerName);
        }
        return members;
    }

    private static HttpError unknown(Call call, String brokerName) {
        return new HttpError(404, call.ui().t("broker.unknown", brokerName));
    }

    private static Comparator<Broker> byLoad(ToDoubleFunction<Broker.Load> figure) {
        return Comparator.comparingDouble(it -> it.load().map(figure::applyAsDouble).orElse(-1.0));
    }
}
