@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.topic.TopicPages
@param Ui ui
@param TopicPages.Query input
@param TopicPages.Consumers view
@template.topic.frame(ui = ui, topic = input.topic(), tab = "consumers", content = @`
  <div id="consumers" data-live="5">
    @template.ui.problems(ui = ui, problems = view.problems())
    @if(view.otherGroups() > 0)
      @template.ui.notice(tone = "info", content = @`${ui.t("topic.otherGroups", view.otherGroups())}`)
    @endif
    <section class="card">
      @if(view.consumers().total() == 0)
        @template.ui.empty(title = ui.absent(view.problems(), ui.t(view.otherGroups() > 0 ? "topic.noOwnConsumers" : "topic.noConsumers")), content = @`<p>${ui.t("topic.noConsumers.hint")}</p>`)
      @else
        <div class="table-wrap">
          <table aria-label="${ui.t("topic.tab.consumers")}">
            <thead>
            <tr>
              @template.ui.sortable(ui = ui, page = view.consumers(), column = "group", text = ui.t("topic.group"))
              @template.ui.sortable(ui = ui, page = view.consumers(), column = "lag", text = ui.t("topic.lag"), numeric = true)
              <th scope="col" class="num">${ui.t("topic.oldest")}</th>
              <th scope="col" class="num">${ui.t("topic.members")}</th>
            </tr>
            </thead>
            <tbody>
            @for(TopicPages.Consumer consumer : view.consumers().items())
              <tr>
                <th scope="row">
                  <a href="${Link.group(consumer.group()).url()}">${consumer.group()}</a>
                  @if(consumer.paused())
                    @template.ui.badge(tone = "warn", text = ui.t("topic.paused"))
                  @elseif(consumer.members().orElse(1) == 0)
                    @template.ui.badge(tone = consumer.lag() > 0 ? "bad" : "plain", text = ui.t("topic.offline"))
                  @elseif(!consumer.symptoms().isEmpty())
                    @template.group.symptom(ui = ui, symptom = consumer.symptoms().get(0))
                  @endif
                  @if(consumer.broadcasting())
                    @template.ui.badge(tone = "info", text = ui.t("topic.broadcasting"))
                  @endif
                </th>
                <td class="num">${consumer.broadcasting() ? Ui.UNKNOWN : ui.number(consumer.lag()) + ui.orMore(view.problems())}</td>
                <td class="num">${consumer.lag() > 0 ? ui.duration(consumer.oldestAgeMillis()) : Ui.UNKNOWN}</td>
                <td class="num">${ui.number(consumer.members())}</td>
              </tr>
            @endfor
            </tbody>
          </table>
        </div>
        @template.ui.pager(ui = ui, page = view.consumers())
      @endif
    </section>
  </div>
`)
