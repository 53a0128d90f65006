package io.apogeemq.console.message;

import io.apogeemq.admin.output.message.MessageTrace;
import io.apogeemq.admin.output.message.RelatedRecords;
import io.apogeemq.admin.output.message.Timeline;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Download;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.frame.Ui;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Response;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One message, found by any of its ids, and the download of its body. */
public final class MessagePages {
    static final String HISTORY =
            "Each line has kind, source and text. It may have group, time, timestamp, and facts such as client";

    private static final int MAX_GROUPS = 50;
    private static final int MAX_TRACE_MESSAGES = 64;

    /** Names a message. */
    public record Address(
            @Doc("Producer-assigned id or offset id") String id,
            @Doc("Where to look for a producer-assigned id; default: in all topics")
                    String topic) {}

    /** A message, and how to show it. */
    public record Query(
            Address address,
            @Doc("Falls back to the next one that the body allows") BodyView.Format format,
            @Doc("Tell only the state in this group") String group,
            @Default(TopicName.TRACE) String traceTopic) {}

    /** Names a message, and where its clients' traces are. */
    public record HistoryQuery(Address address, @Default(TopicName.TRACE) String traceTopic) {}

    /** All that has happened to a message. */
    public record History(
            String msgId, @Doc(HISTORY) List<Timeline.Row> history, List<String> problems) {}

    private record States(List<GroupState> shown, int more, List<String> problems) {}

    private final AdminClient admin;
    private final Roster roster;
    private final MessageFinder finder;

    public MessagePages(Site site, AdminClient admin, Roster roster, MessageFinder finder) {
        this.admin = admin;
        this.roster = roster;
        this.finder = finder;
        site.view("/messages/{id}", Query.class, MessageView.class, this::show)
                .readingMessages()
                .page("message/show.jte")
                .api("Show a message with its trace and its state in each group");
        site.view("/messages/{id}/history", HistoryQuery.class, History.class, this::history)
                .readingMessages()
                .api("Show the history of a message in every group");
        site.view("/messages/{id}/content", Address.class, MessageView.Content.class, this::content)
                .readingMessages()
                .api("Show the body and the properties of a message");
        site.stream(
                "/messages/{id}/body",
                Address.class,
                "application/octet-stream",
                "Download the body of a message",
                this::download);
    }

    private MessageView show(Call call, Query query) {
        LocatedMessage located = find(call, query.address());
        MessageExt message = located.message();
        Lineup brokers = roster.all();
        Lineup home = brokers.named(Set.of(located.brokerName()));
        Answers<List<MessageState>> told =
                home.ask(it -> admin.messages().states(it.address(), message.physicalOffset()));
        List<MessageState> now = told.values().stream().flatMap(List::stream).toList();
        Answers<States> states =
                home.without(told.silent())
                        .ask(broker -> states(broker, message, now, query, brokers));
        Answers<List<LocatedMessage>> traces = traces(message.msgId(), query.traceTopic());
        MessageTrace trace = traceOf(message, traces);
        Answers<BrokerHistory> events = events(located, brokers.without(told.silent()));
        Optional<States> known = states.values().stream().findAny();
        Map<MessageState, GroupState> elsewhere = new LinkedHashMap<>();
        events.values().forEach(it -> elsewhere.putAll(it.states()));
        List<MessageState> merged = RelatedRecords.merge(now, List.copyOf(elsewhere.keySet()));
        Map<String, GroupState> groups = new TreeMap<>();
        known.ifPresent(all -> all.shown().forEach(it -> groups.put(it.group(), it)));
        merged.stream()
                .filter(elsewhere::containsKey)
                .forEach(it -> groups.replace(it.group(), elsewhere.get(it)));
        boolean withContent = call.policy().showsContent();
        return new MessageView(
                MessageRow.of(located, withContent).with(merged),
                withContent
                        ? Optional.of(MessageView.Content.of(message, query.format()))
                        : Optional.empty(),
                MessageView.Storage.of(message),
                List.copyOf(groups.values()),
                known.map(States::more).orElse(0),
                known.filter(it -> it.problems().isEmpty()).isPresent(),
                rows(call.ui(), events, trace),
                trace.steps(),
                letterState(home, message),
                Stream.of(
                                told.problems(),
                                states.problems(),
                                known.map(States::problems).orElse(List.of()),
                                BrokerHistory.problemsOf(events),
                                traces.problems())
                        .flatMap(List::stream)
                        .distinct()
                        .toList());
    }

    private History history(Call call, HistoryQuery query) {
        LocatedMessage located = find(call, query.address());
        String id = located.message().msgId();
        Answers<List<LocatedMessage>> traces = traces(id, query.traceTopic());
        Answers<BrokerHistory> events = events(located, roster.all());
        return new History(
                id,
                rows(call.ui(), events, traceOf(located.message(), traces)),
                Stream.concat(BrokerHistory.problemsOf(events).stream(), traces.problems().stream())
                        .distinct()
                        .toList());
    }

    private Answers<BrokerHistory> events(LocatedMessage located, Lineup brokers) {
        return brokers.ask(it -> BrokerHistory.ask(admin.messages(), finder, it, located));
    }

    private static List<Timeline.Row> rows(
            Ui ui, Answers<BrokerHistory> events, MessageTrace trace) {
        return new Timeline(ui.locale(), ui::time)
                .rows(events.values().stream().flatMap(it -> it.events().stream()).toList(), trace);
    }

    private static MessageTrace traceOf(MessageExt message, Answers<List<LocatedMessage>> traces) {
        return MessageTrace.of(
                message.msgId(), traces.values().stream().flatMap(List::stream).toList());
    }

    /** A broker that fails is named among the problems of the groups. */
    private Optional<LetterState> letterState(Lineup home, MessageExt message) {
        if (!TopicName.isDeadLetter(message.topic())) {
            return Optional.empty();
        }
        String group = GroupName.ofRetryOrDeadLetterTopic(message.topic()).orElseThrow();
        return home.ask(it -> admin.deadLetters().states(it.address(), group)).values().stream()
                .flatMap(Optional::stream)
                .map(it -> it.stateOf(message))
                .findAny();
    }

    private MessageView.Content content(Call call, Address address) {
        call.policy().requireContent();
        return MessageView.Content.of(find(call, address).message(), BodyView.Format.JSON);
    }

    private Response download(Call call, Address address) {
        call.policy().requireContent();
        return call.readingMessages(
                () -> {
                    MessageExt message = find(call, address).message();
                    BodyView body = BodyView.of(message);
                    String ending = body.problem().isEmpty() ? ".bin" : ".compressed";
                    return Download.of(
                            message.msgId() + ending,
                            Response.bytes(200, "application/octet-stream", body.bytes()));
                });
    }

    private LocatedMessage find(Call call, Address address) {
        String id = address.id().strip();
        LocatedMessage found =
                finder.at(id).orElseGet(() -> newestCopy(call.ui(), id, address.topic()));
        call.noteRead(found.message().addressedTopic());
        return found;
    }

    private LocatedMessage newestCopy(Ui ui, String id, String topic) {
        MessageFinder.Copies copies = finder.copies(id, topic, "", true);
        if (!copies.messages().isEmpty()) {
            return copies.messages().stream() // the original, unless it has expired
                    .filter(
                            it ->
                                    GroupName.ofRetryOrDeadLetterTopic(
                                                    it.message().addressedTopic())
                                            .isEmpty())
                    .findFirst()
                    .orElse(copies.messages().get(0));
        }
        if (!copies.problems().isEmpty()) {
            throw new HttpError(503, copies.problems().get(0));
        }
        throw copies.nextTopic().isPresent()
                ? new HttpError(400, ui.t("message.needsTopic", id))
                : new HttpError(404, ui.t("message.notFound", id));
    }

    /** A group may have its offsets on other brokers so far, so all are asked. */
    private Answers<List<String>> groupsOf(Lineup brokers, MessageExt message, Query query) {
        if (query.group().isEmpty() && TopicName.isRetry(message.topic())) {
            List<String> owners = List.copyOf(admin.groups().ownersOf(message.topic()));
            return new Answers<>(List.of(owners), Map.of(), List.of());
        }
        Optional<String> only =
                query.group().isEmpty()
                        ? GroupName.ofRetryOrDeadLetterTopic(message.topic())
                        : Optional.of(query.group());
        return only.isPresent()
                ? new Answers<>(List.of(List.of(only.get())), Map.of(), List.of())
                : brokers.ask(
                        it ->
                                admin
                                        .topics()
                                        .visibleGroupsOn(it.address(), message.topic())
                                        .stream()
                                        .filter(group -> !GroupName.isSystem(group))
                                        .toList());
    }

    /** No group has a parked message. Once that is delivered, its copy is the one that they consume. */
    private States states(
            BrokerNode broker,
            MessageExt message,
            List<MessageState> now,
            Query query,
            Lineup brokers) {
        if (!now.isEmpty() && !message.addressedTopic().equals(message.topic())) {
            return new States(List.of(), 0, List.of());
        }
        Answers<List<String>> groups = groupsOf(brokers, message, query);
        List<String> all =
                groups.values().stream().flatMap(List::stream).distinct().sorted().toList();
        List<String> shown = all.subList(0, Math.min(MAX_GROUPS, all.size()));
        return new States(
                shown.isEmpty()
                        ? List.of()
                        : shown.stream()
                                .map(new GroupStates(admin, broker, message, now)::in)
                                .toList(),
                all.size() - shown.size(),
                groups.problems());
    }

    private Answers<List<LocatedMessage>> traces(String id, String topic) {
        var search = new KeySearch(topic, Optional.empty(), MAX_TRACE_MESSAGES, 0, Long.MAX_VALUE);
        try {
            return roster.of(topic).ask(broker -> finder.readable(broker, search, id));
        } catch (NotFoundException | HttpError noSuchTopic) {
            return new Answers<>(List.of(), Map.of(), List.of());
        } catch (MqException e) { // the message is worth showing without its trace
            return new Answers<>(List.of(), Map.of(), List.of(e.getMessage()));
        }
    }
}
