package io.apogeemq.console.broker;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.output.Secrets;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** The list of brokers, and one broker name with its replication, status and settings. */
public final class BrokerPages {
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
            @Doc("Instead of an id: the member to show, if it is still registered") String address,
            @Doc("A part of a key") String q) {}

    /** Which settings to show. */
    public record SettingsQuery(
            RowQuery rows, @Doc("Only those that are not the default") boolean changed) {}

    /** The status of one member. Secrets are masked. */
    public record Rows(
            Broker member,
            @PageOnly List<Broker> members,
            SortedMap<String, String> values,
            @Doc("The keys of the values, by subject") List<Section> groups) {}

    /** The keys about one subject. */
    public record Section(StatusGroup name, List<String> keys) {}

    /** The settings of one member. Secrets are masked. */
    public record Settings(
            Broker member,
            @PageOnly List<Broker> members,
            SortedMap<String, String> values,
            @Doc("By key; empty for RocketMQ's brokers, whose defaults are unknown")
                    SortedMap<String, ChangedSetting> changed) {}

    private final Cluster cluster;
    private final Cached<BrokerDirectory> directory;

    public BrokerPages(Site site, AdminClient admin, Cached<BrokerDirectory> directory) {
        this.cluster = admin.cluster();
        this.directory = directory;
        site.texts("broker");
        site.asset("servers.css");
        site.view("/brokers", Query.class, Listing.class, (call, query) -> list(query))
                .page("broker/list.jte")
                .api("List brokers, with their load and replication");
        site.view("/brokers/{broker}", Name.class, Members.class, this::members)
                .page("broker/members.jte")
                .api("Show the members of a broker name, and their replication");
        site.view("/brokers/{broker}/status", RowQuery.class, Rows.class, this::status)
                .page("broker/status.jte")
                .api("Show the status of a broker");
        site.view("/brokers/{broker}/settings", SettingsQuery.class, Settings.class, this::settings)
                .page("broker/settings.jte")
                .api("Show the settings of a broker");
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

    private Rows status(Call call, RowQuery query) {
        List<Broker> members = registered(call, query.broker());
        Broker member = chosen(call, query, members);
        SortedMap<String, String> values = shown(cluster.brokerStatus(member.address()), query);
        List<Section> groups = new ArrayList<>();
        StatusGroup.of(values.keySet())
                .forEach((name, keys) -> groups.add(new Section(name, keys)));
        return new Rows(member, members, values, groups);
    }

    private Settings settings(Call call, SettingsQuery query) {
        List<Broker> members = registered(call, query.rows().broker());
        Broker member = chosen(call, query.rows(), members);
        Map<String, String> all = cluster.brokerConfig(member.address());
        SortedMap<String, String> values = shown(all, query.rows());
        SortedMap<String, ChangedSetting> changed = new TreeMap<>();
        if (member.isOurs()) {
            for (String key : values.keySet()) {
                ChangedSetting.of(key, all).ifPresent(it -> changed.put(key, it));
            }
            values.keySet().removeIf(key -> query.changed() && !changed.containsKey(key));
        }
        return new Settings(member, members, values, changed);
    }

    private List<Broker> registered(Call call, String brokerName) {
        return named(call, brokerName).stream()
                .filter(member -> member.state() != Broker.State.GONE)
                .toList();
    }

    private static Broker chosen(Call call, RowQuery query, List<Broker> members) {
        return members.stream()
                .filter(it -> it.brokerId() == query.id().orElse(it.brokerId()))
                .max(Comparator.comparing(it -> it.address().equals(query.address())))
                .orElseThrow(() -> unknown(call, query.broker()));
    }

    private static SortedMap<String, String> shown(Map<String, String> all, RowQuery query) {
        SortedMap<String, String> values = new TreeMap<>(all);
        values.keySet().removeIf(key -> !NameFilter.matches(key, query.q()));
        values.replaceAll(Secrets::masked);
        return values;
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
