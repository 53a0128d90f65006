package io.apogeemq.console.message;

import io.apogeemq.admin.message.MessageTrace;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.fanout.Answers;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Download;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.frame.Ui;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** One message, found by any of its ids, and the download of its body. */
public final class MessagePages {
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

    private final AdminClient admin;
    private final MessageFinder finder;

    public MessagePages(Site site, AdminClient admin, MessageFinder finder) {
        this.admin = admin;
        this.finder = finder;
        site.view("/messages/{id}", Query.class, MessageView.class, this::show)
                .page("message/show.jte")
                .api("Show a message with its trace and its state in each group");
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
        List<String> problems = new ArrayList<>();
        List<String> groups =
                query.group().isEmpty()
                        ? orNone(() -> groupsOf(message), problems)
                        : List.of(query.group());
        List<String> shown = groups.subList(0, Math.min(MAX_GROUPS, groups.size()));
        boolean withContent = call.policy().showsContent();
        return new MessageView(
                MessageRow.of(located, withContent),
                withContent
                        ? Optional.of(MessageView.Content.of(message, query.format()))
                        : Optional.empty(),
                MessageView.Storage.of(message),
                orNone(() -> states(located, shown), problems),
                groups.size() - shown.size(),
                orNone(() -> trace(message.msgId(), query.traceTopic()), problems),
                problems);
    }

    private Response download(Call call, Address address) {
        call.policy().requireContent();
        MessageExt message = find(call, address).message();
        BodyView body = BodyView.of(message);
        String ending = body.problem().isEmpty() ? ".bin" : ".compressed";
        return Download.of(
                message.msgId() + ending,
                "application/octet-stream",
                out -> out.write(body.bytes()));
    }

    private LocatedMessage find(Call call, Address address) {
        String id = address.id().strip();
        return finder.at(id).orElseGet(() -> newestCopy(call.ui(), id, address.topic()));
    }

    private LocatedMessage newestCopy(Ui ui, String id, String topic) {
        MessageFinder.Copies copies =
                finder.firstCopies(id, topic.isEmpty() ? finder.allTopics() : List.of(topic));
        if (!copies.messages().isEmpty()) {
            return copies.messages().get(0);
        }
        if (!copies.problems().isEmpty()) {
            throw new HttpError(503, copies.problems().get(0));
        }
        throw copies.nextTopic().isPresent()
                ? new HttpError(400, ui.t("message.needsTopic", id))
                : new HttpError(404, ui.t("message.notFound", id));
    }

    private List<String> groupsOf(MessageExt message) {
        return GroupName.ofRetryOrDeadLetterTopic(message.topic())
                .map(List::of)
                .orElseGet(
                        () ->
                                admin.topics().groups(message.topic()).stream()
                                        .filter(group -> !GroupName.isSystem(group))
                                        .toList());
    }

    private List<GroupState> states(LocatedMessage located, List<String> groups) {
        return Answers.onePerName(admin).stream()
                .filter(
                        broker ->
                                !groups.isEmpty()
                                        && broker.brokerName().equals(located.brokerName()))
                .map(broker -> new GroupStates(admin, broker, located.message()))
                .flatMap(states -> groups.stream().map(states::in))
                .toList();
    }

    private List<MessageTrace.Step> trace(String id, String topic) {
        var search = new KeySearch(topic, Optional.empty(), MAX_TRACE_MESSAGES, 0, Long.MAX_VALUE);
        try {
            return MessageTrace.of(id, admin.messages().byKey(search, id).messages()).steps();
        } catch (NotFoundException e) {
            return List.of();
        }
    }

    /** The message itself is worth showing without this part. */
    private static <T> List<T> orNone(Supplier<List<T>> part, List<String> problems) {
        try {
            return part.get();
        } catch (MqException e) {
            problems.add(e.getMessage());
            return List.of();
        }
    }
}
