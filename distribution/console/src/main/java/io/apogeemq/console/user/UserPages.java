package io.apogeemq.console.user;

import io.apogeemq.admin.cluster.BrokerUsers;
import io.apogeemq.admin.operations.user.OldPasswordUse;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.error.MqException;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.NameFilter;
import io.apogeemq.console.frame.Page;
import io.apogeemq.console.frame.Paging;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.user.AccessExplanation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The list of users, and one user with its rules. Each broker name has users of its own, so differences are shown. */
public final class UserPages {
    private static final Map<String, Comparator<Row>> COLUMNS =
            Map.of(
                    "name",
                    Comparator.comparing(it -> it.user().name()),
                    "rules",
                    Comparator.comparingInt(it -> it.user().rules().size()));

    /** Which users to list. */
    public record Query(@Doc("A part of the name") String q, Paging paging) {}

    /** A user, as the first broker that has it tells. */
    public record Row(
            Account user, @Doc("Another broker lacks it, or has it otherwise") boolean differs) {}

    /** A page of users. */
    public record Listing(
            Page<Row> users, List<String> problems, @PageOnly List<String> clusters) {}

    /** Names a user. */
    public record Name(String user) {}

    /** The brokers that have a user alike. */
    public record Variant(
            List<String> brokers, @Doc("Absent: they lack it") Optional<Account> user) {}

    /** A user on all brokers. */
    public record Variants(
            List<Variant> variants,
            @Doc("In a rotation, the clients that have used the old password in the last minute")
                    List<String> oldPasswordClients,
            List<String> problems) {}

    /** A request that the user might make. */
    public record Question(
            String user,
            Action action,
            @Doc("Such as Topic:orders or Group:billing") String resource,
            @Doc("Where it comes from; by default the console's address") String sourceIp) {}

    /** What the rules of one broker say. */
    public record Ruling(
            String brokerName,
            boolean allowed,
            @Doc("The one that counts: its group for a retry or dead-letter topic") String resource,
            String sourceIp,
            String reason,
            @Doc("The deciding one; empty if no rule decides") String rule,
            @Doc("Other rules that match") List<String> overruled,
            List<String> notes) {

        private static Ruling of(BrokerNode broker, AccessExplanation told) {
            return new Ruling(
                    broker.brokerName(),
                    told.isAllowed(),
                    told.resource(),
                    told.sourceIp(),
                    told.reason(),
                    told.rule(),
                    told.overruled(),
                    told.notes());
        }
    }

    /** What the rules of each broker say. */
    public record Rulings(List<Ruling> brokers, List<String> problems) {}

    /** @param mistake in the question, shown beside its form */
    public record Sheet(Variants user, Optional<Rulings> rulings, String mistake) {}

    private final AdminClient admin;
    private final Roster roster;

    public UserPages(Site site, AdminClient admin, Roster roster) {
        this.admin = admin;
        this.roster = roster;
        site.texts("user");
        site.view("/users", Query.class, Listing.class, this::list)
                .page("user/list.jte")
                .api("List users with their rules; sort by name or rules");
        site.view("/users/{user}", Question.class, Sheet.class, this::sheet).page("user/show.jte");
        site.view("/users/{user}", Name.class, Variants.class, this::variants)
                .api("Show a user and its rules on each broker");
        site.view("/users/{user}/access", Question.class, Rulings.class, this::explain)
                .api("Name the rule that decides a request, like mqadmin explainAccess");
    }

    private Listing list(Call call, Query query) {
        Answers<List<Account>> answers = ask(call, this::accounts);
        Map<String, List<Account>> byName =
                answers.values().stream()
                        .flatMap(List::stream)
                        .filter(it -> NameFilter.matches(it.name(), query.q()))
                        .collect(Collectors.groupingBy(Account::name));
        List<Row> rows =
                byName.values().stream()
                        .map(
                                same ->
                                        new Row(
                                                same.get(0),
                                                same.size() < answers.values().size()
                                                        || Set.copyOf(same).size() > 1))
                        .toList();
        return new Listing(
                query.paging().of(rows, COLUMNS, "name"),
                answers.problems(),
                Changes.clusters(roster.all()));
    }

    private List<Account> accounts(BrokerNode broker) {
        var rulesOf = BrokerUsers.rulesAt(admin.users(), broker.address());
        return admin.users().list(broker.address(), "").stream()
                .map(it -> Account.of(it, rulesOf.apply(it.username())))
                .toList();
    }

    private Sheet sheet(Call call, Question question) {
        Variants user = variants(call, new Name(question.user()));
        if (question.resource().isBlank()) {
            return new Sheet(user, Optional.empty(), "");
        }
        try {
            return new Sheet(user, Optional.of(explain(call, question)), "");
        } catch (HttpError | MqException e) {
            return new Sheet(user, Optional.empty(), e.getMessage());
        }
    }

    private Variants variants(Call call, Name name) {
        var answers =
                ask(call, broker -> Map.entry(broker.brokerName(), account(broker, name.user())));
        Map<Optional<Account>, List<String>> alike = new LinkedHashMap<>();
        answers.values()
                .forEach(
                        it ->
                                alike.computeIfAbsent(it.getValue(), user -> new ArrayList<>())
                                        .add(it.getKey()));
        if (answers.problems().isEmpty() && alike.keySet().stream().allMatch(Optional::isEmpty)) {
            throw new HttpError(404, call.ui().t("user.unknown", name.user()));
        }
        boolean isRotating =
                alike.keySet().stream().flatMap(Optional::stream).anyMatch(Account::rotating);
        return new Variants(
                alike.entrySet().stream()
                        .map(it -> new Variant(it.getValue(), it.getKey()))
                        .toList(),
                isRotating ? oldPasswordUse(admin, roster, name.user()).clients() : List.of(),
                answers.problems());
    }

    static OldPasswordUse oldPasswordUse(AdminClient admin, Roster roster, String user) {
        List<String> brokers = roster.registered().stream().map(BrokerNode::address).toList();
        return OldPasswordUse.ask(
                admin,
                roster.fanout(),
                brokers,
                roster.all().missing(),
                user,
                OldPasswordUse.QUIET_TIME);
    }

    private Optional<Account> account(BrokerNode broker, String name) {
        return admin.users()
                .find(broker.address(), name)
                .map(user -> Account.of(user, admin.users().rules(broker.address(), name)));
    }

    private Rulings explain(Call call, Question question) {
        Resource resource = Resource.parse(question.resource());
        Answers<Ruling> answers =
                ask(
                        call,
                        broker ->
                                Ruling.of(
                                        broker,
                                        admin.users()
                                                .explain(
                                                        broker.address(),
                                                        question.user(),
                                                        question.action(),
                                                        resource,
                                                        question.sourceIp().strip())));
        return new Rulings(answers.values(), answers.problems());
    }

    private <T> Answers<T> ask(Call call, Function<BrokerNode, T> question) {
        if (!call.policy().showsContent()) { // names of users would help to guess passwords
            throw new HttpError(403, call.ui().t("user.hidden"));
        }
        return roster.all().ask(question).requireAny();
    }
}
