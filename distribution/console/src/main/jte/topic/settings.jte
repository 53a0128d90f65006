@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.topic.TopicPages
@param Ui ui
@param TopicPages.Name input
@param TopicPages.Settings view
@template.topic.frame(ui = ui, topic = input.topic(), tab = "settings", content = @`
  @template.ui.problems(ui = ui, problems = view.problems())
  <section class="card table-wrap">
    <table aria-label="${ui.t("topic.tab.settings")}">
      <thead>
      <tr>
        <th scope="col">${ui.t("broker.name")}</th>
        <th scope="col" class="num">${ui.t("topic.readQueues")}</th>
        <th scope="col" class="num">${ui.t("topic.writeQueues")}</th>
        <th scope="col">${ui.t("topic.perm")}</th>
        <th scope="col">${ui.t("topic.order")}</th>
        <th scope="col">${ui.t("topic.attributes")}</th>
      </tr>
      </thead>
      <tbody>
      @for(TopicPages.Setting setting : view.brokers())
        <tr>
          <th scope="row">@template.ui.broker(ui = ui, name = setting.brokerName())</th>
          <td class="num">${ui.number(setting.readQueueNums())}</td>
          <td class="num">${ui.number(setting.writeQueueNums())}</td>
          <td class="mono">${setting.perm()}</td>
          <td>${ui.t(setting.order() ? "topic.yes" : "topic.no")}</td>
          <td class="mono wrap">
            @for(var attribute : setting.attributes().entrySet())
              <div>${attribute.getKey()}=${attribute.getValue()}</div>
            @else
              ${Ui.UNKNOWN}
            @endfor
          </td>
        </tr>
      @endfor
      </tbody>
    </table>
  </section>
  @template.topic.edit(ui = ui, topic = input.topic(), view = view)
  @if(ui.policy().mayChange())
    <section class="card card-head">
      <div><h2>${ui.t("change.edit")}</h2><p class="muted">${ui.t("topic.settings.hint")}</p></div>
      @template.ui.opener(ui = ui, dialog = "edit", text = ui.t("change.edit"), plain = true)
    </section>
    <section class="card card-head">
      <div><h2>${ui.t("topic.delete")}</h2><p class="muted">${ui.t("topic.delete.loses")}</p></div>
      @template.ui.opener(ui = ui, dialog = "delete", text = ui.t("topic.delete"), danger = true)
    </section>
  @endif
  @template.ui.dialog(ui = ui, id = "delete", title = ui.t("topic.delete.title", input.topic()), action = Link.topic(input.topic()).slash("delete").url(), submit = ui.t("topic.delete.submit"), danger = true, confirmName = input.topic(), content = @`
    @template.ui.notice(tone = "bad", content = @`${ui.t("topic.delete.loses")}`)
    @template.change.plan(ui = ui, of = Link.topic(input.topic()).slash("deletion"))
    <p class="muted">${ui.t("topic.delete.down")}</p>
    @template.change.partial(ui = ui, problems = view.problems())
  `)
`)
