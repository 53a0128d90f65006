@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.topic.TopicPages
@param Ui ui
@param TopicPages.Query input
@param TopicPages.Queues view
@template.topic.frame(ui = ui, topic = input.topic(), tab = "queues", content = @`
  <div id="queues" data-live="5">
    @template.ui.problems(ui = ui, problems = view.problems())
    <div class="stats">
      @template.ui.stat(label = ui.t("topic.messages"), value = ui.number(view.messages()) + ui.orMore(view.problems()), href = Link.topic(input.topic()).slash("messages").url(), note = view.bytes().isEmpty() ? "" : "≈ " + ui.bytes(view.bytes().getAsLong()))
      @template.ui.stat(label = ui.t("topic.inLastMinute"), value = ui.rate(view.inTps()), href = Link.topic(input.topic()).slash("charts").url(), note = view.inBytesPerSecond().isEmpty() ? "" : ui.t("topic.bytesASecond", ui.bytes(Math.round(view.inBytesPerSecond().getAsDouble()))))
      @template.ui.stat(label = ui.t("topic.lastWrite"), value = view.lastWriteMillis() > 0 ? ui.fromNow(view.lastWriteMillis()) : Ui.UNKNOWN)
      @template.ui.stat(label = ui.t("topic.tab.queues"), value = ui.number(view.queues().total()))
      @template.ui.stat(label = ui.t("topic.retention"), value = ui.duration(view.retentionMillis()), href = Link.topic(input.topic()).slash("settings").url())
    </div>
    <section class="card">
      <div class="table-wrap">
        <table aria-label="${ui.t("topic.tab.queues")}">
          <thead>
          <tr>
            @template.ui.sortable(ui = ui, page = view.queues(), column = "queue", text = ui.t("broker.name"))
            <th scope="col" class="num">${ui.t("topic.queue")}</th>
            <th scope="col" class="num">${ui.t("topic.minOffset")}</th>
            <th scope="col" class="num">${ui.t("topic.maxOffset")}</th>
            @template.ui.sortable(ui = ui, page = view.queues(), column = "messages", text = ui.t("topic.messages"), numeric = true)
            @template.ui.sortable(ui = ui, page = view.queues(), column = "written", text = ui.t("topic.lastWrite"), numeric = true)
          </tr>
          </thead>
          <tbody>
          @for(TopicPages.Queue queue : view.queues().items())
            <tr>
              <th scope="row">@template.ui.broker(ui = ui, name = queue.brokerName())</th>
              <td class="num"><a href="${Link.queue(input.topic(), queue.brokerName(), queue.queueId()).url()}">${queue.queueId()}</a></td>
              <td class="num">${ui.number(queue.minOffset())}</td>
              <td class="num">${ui.number(queue.maxOffset())}</td>
              <td class="num"><span class="gauge">${ui.number(queue.messages())}<progress value="${queue.messages()}" max="${Math.max(1, view.largestQueue())}" aria-hidden="true"></progress></span></td>
              <td class="num">@template.ui.time(ui = ui, millis = queue.lastWriteMillis(), relative = true)</td>
            </tr>
          @endfor
          </tbody>
        </table>
      </div>
      @template.ui.pager(ui = ui, page = view.queues())
    </section>
  </div>
`)
