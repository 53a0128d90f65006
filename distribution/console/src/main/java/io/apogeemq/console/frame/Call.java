package io.apogeemq.console.frame;

import gg.jte.TemplateEngine;
import gg.jte.output.StringOutput;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.http.Parameters;
import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** One request to a view or an action. Threads: one at a time. */
public final class Call {
    private final TemplateEngine templates;
    private final Room room;
    private final Request request;
    private final Ui ui;
    private Optional<String> topicRead = Optional.empty();

    Call(TemplateEngine templates, Room room, Request request, Ui ui) {
        this.room = room;
        this.templates = templates;
        this.request = request;
        this.ui = ui;
    }

    public Request request() {
        return request;
    }

    public Ui ui() {
        return ui;
    }

    public Policy policy() {
        return ui.policy();
    }

    public Visitor visitor() {
        return ui.visitor();
    }

    /** For a stream: waits for {@link Room} to read whole messages. The work must not write to the peer. */
    public <T> T readingMessages(Supplier<T> work) {
        return room.with(Room.MESSAGES_BYTES, request, work);
    }

    /** For a download that holds whole messages while its peer reads. There is room for two, of two users. */
    public void reserveExport() {
        request.allowance().take(room.budget().limit(Holding.HTTP) * 2 / 5);
    }

    /** Renders a template that takes {@code ui} and {@code view}. */
    public String fragment(String template, Object view) {
        return render(template, Map.of("ui", ui, "view", view));
    }

    /** Renders a whole page, by a template that can take {@code ui}, {@code input} and {@code view}. */
    public Response page(int status, String template, Object input, Object view) {
        String html = render(template, Map.of("ui", ui, "input", input, "view", view));
        return Response.bytes(
                status, "text/html; charset=utf-8", html.getBytes(StandardCharsets.UTF_8));
    }

    /** False for the API, and for an open page that refreshes itself. */
    public boolean opensPage() {
        return request.header("Apogee-Refresh").isEmpty() && !request.path().startsWith("/api/");
    }

    /** Names the topic of a message that was found by its id, for the audit log. */
    public void noteRead(String topic) {
        topicRead = Optional.of(topic);
    }

    /** Empty if a page has only shown its form; {@code *} for a search in all topics. */
    Optional<String> topicRead(String pattern) {
        if (pattern.contains("{topic}")) {
            return Optional.of(request.pathParameter("topic"));
        }
        if (pattern.contains("/dlq/{group}")) {
            return Optional.of(GroupName.deadLetterTopic(request.pathParameter("group")));
        }
        Parameters query = request.query();
        return topicRead.or(() -> query.first("id").or(() -> query.first("key")).map(any -> "*"));
    }

    IpAddress address() {
        return IpAddress.of(request.peer().getAddress());
    }

    boolean isFromHtmx() {
        return request.header("HX-Request").isPresent();
    }

    private String render(String template, Map<String, Object> parameters) {
        var html = new StringOutput();
        templates.render(template, parameters, html);
        return html.toString();
    }
}
