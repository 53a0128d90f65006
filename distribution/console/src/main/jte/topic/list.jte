@import io.apogeemq.common.topic.TopicAttributes
@import io.apogeemq.common.topic.TopicType
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.topic.Topic
@import io.apogeemq.console.topic.TopicListPage
@import java.util.Locale
@param Ui ui
@param TopicListPage.Query input
@param TopicListPage.Listing view
@template.layout(ui = ui, title = ui.t("nav.topics"), actions = @`
  @template.ui.opener(ui = ui, dialog = "create", text = ui.t("topic.create"))
`, content = @`
  @template.ui.filter(ui = ui, value = input.q(), label = ui.t("topic.filter"), more = @`
    <select name="kind" aria-label="${ui.t("topic.kind")}">
      @for(Topic.Kind kind : Topic.Kind.values())
        !{String word = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');}
        <option value="${word}" selected="${kind == input.kind()}">${ui.t("topic.kind." + word)}</option>
      @endfor
    </select>
  `)
  <div id="topics" data-live="5">
    @template.ui.problems(ui = ui, problems = view.problems())
    <section class="card">
      @if(view.topics().total() == 0 && !view.problems().isEmpty())
        @template.ui.unlisted(ui = ui)
      @elseif(view.topics().total() == 0 && input.q().isEmpty() && input.kind() == Topic.Kind.APPLICATION)
        @template.ui.empty(title = ui.t(ui.visitor().isLimited() ? "topic.noneOwn" : "topic.none"), content = @`
          <p>${ui.t("topic.none.hint")}</p>
        `)
      @elseif(view.topics().total() == 0)
        @template.ui.empty(title = ui.t("frame.noMatch"))
      @else
        <div class="table-wrap">
          <table aria-label="${ui.t("nav.topics")}">
            <thead>
            <tr>
              @template.ui.sortable(ui = ui, page = view.topics(), column = "name", text = ui.t("topic.name"))
              @template.ui.sortable(ui = ui, page = view.topics(), column = "messages", text = ui.t("topic.messages"), numeric = true)
              @template.ui.sortable(ui = ui, page = view.topics(), column = "in", text = ui.t("frame.in"), numeric = true)
              @template.ui.sortable(ui = ui, page = view.topics(), column = "bytes", text = ui.t("topic.bytes"), numeric = true)
              @template.ui.sortable(ui = ui, page = view.topics(), column = "inBytes", text = ui.t("topic.inBytes"), numeric = true)
              @template.ui.sortable(ui = ui, page = view.topics(), column = "queues", text = ui.t("topic.tab.queues"), numeric = true)
              <th scope="col" class="num">${ui.t("topic.retention")}</th>
                <th scope="col" class="num">${ui.t("topic.replicaSets")}</th>
            </tr>
            </thead>
            <tbody>
            @for(Topic topic : view.topics().items())
              <tr>
                <th scope="row">
                  <a href="${Link.topic(topic.name()).url()}">${topic.name()}</a>
                  @if(!topic.messageType().isEmpty() && !topic.messageType().equals("NORMAL"))
                    @template.ui.badge(text = topic.messageType())
                  @endif
                  @if(topic.writeQueues() == 0)
                    @template.ui.badge(tone = "warn", text = ui.t("topic.notWritable"))
                  @endif
                  @if(topic.readQueues() == 0)
                    @template.ui.badge(tone = "warn", text = ui.t("topic.notReadable"))
                  @endif
                </th>
                <td class="num">${ui.number(topic.messages()) + ui.orMore(view.problems())}</td>
                <td class="num ${topic.inTps().orElse(0) > 0 ? "" : "muted"}">${topic.inTps().isPresent() ? ui.rate(topic.inTps().getAsDouble()) : Ui.UNKNOWN}</td>
                <td class="num">${topic.bytes().isPresent() ? ui.bytes(topic.bytes().getAsLong()) + ui.orMore(view.problems()) : Ui.UNKNOWN}</td>
                <td class="num ${topic.inBytesPerSecond().orElse(0) > 0 ? "" : "muted"}">${topic.inBytesPerSecond().isPresent() ? ui.bytes(Math.round(topic.inBytesPerSecond().getAsDouble())) : Ui.UNKNOWN}</td>
                <td class="num">${topic.readQueues() == topic.writeQueues() ? ui.number(topic.writeQueues()) : ui.t("topic.readWrite", topic.readQueues(), topic.writeQueues())}</td>
                <td class="num">${ui.duration(view.retentions().of(topic.name()))}</td>
                  <td class="num">${topic.brokers()}</td>
              </tr>
            @endfor
            </tbody>
          </table>
        </div>
        @template.ui.pager(ui = ui, page = view.topics())
      @endif
    </section>
    @if(view.topics().items().stream().anyMatch(topic -> topic.messages().isEmpty()))
      <p class="muted">${ui.t("topic.notCounted")}</p>
    @endif
  </div>
  @template.ui.dialog(ui = ui, id = "create", title = ui.t("topic.create"), action = "/topics", submit = ui.t("topic.create.submit"), content = @`
    <label class="field"><span>${ui.t("topic.name")}</span>
      <input name="topic" required maxlength="127" autocomplete="off">
      <small>${ui.t("topic.name.hint")}</small>
    </label>
    <div class="fields">
      <label class="field"><span>${ui.t("topic.queuesPerBroker")}</span>
        <input name="queues" type="number" min="1" max="65536">
        <small>${ui.t("topic.queuesPerBroker.hint")}</small>
      </label>
      <label class="field"><span>${ui.t("topic.messageType")}</span>
        <select name="messageType">
          <option value="">${ui.t("topic.messageType.any")}</option>
          @for(TopicType type : TopicType.values())
            <option>${type.name()}</option>
          @endfor
        </select>
      </label>
    </div>
    <label class="field"><span>${ui.t("topic.replicaSets")}</span>
      <select name="replicaSets">
        <option value="auto">${ui.t("topic.replicaSets.auto")}</option>
        <option value="one">${ui.t("topic.replicaSets.one")}</option>
        <option value="all">${ui.t("topic.replicaSets.all")}</option>
      </select>
      <small>${ui.t("topic.replicaSets.hint")}</small>
    </label>
    @template.change.attributes(ui = ui, schema = TopicAttributes.SCHEMA, hint = ui.t("topic.attributes.hint"))
    @template.change.cluster(ui = ui, clusters = view.clusters())
    @template.change.partial(ui = ui, problems = view.problems())
  `)
`)
