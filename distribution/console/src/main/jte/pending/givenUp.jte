@import io.apogeemq.common.message.PropertyKeys
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.Found
@import io.apogeemq.console.message.MessageRow
@param Ui ui
@param Found view
@template.pending.transactionFrame(ui = ui, isOpen = false, content = @`
  @template.ui.problems(ui = ui, problems = view.problems())
  <section class="card">
    @if(view.messages().isEmpty())
      @template.ui.empty(title = view.next().isPresent() ? ui.t("message.noneYet", view.scanned()) : ui.absent(view.problems(), ui.t("pending.givenUp.none")), content = @`<p>${ui.t("pending.givenUp.about")}</p>`)
    @else
      <div class="table-wrap"><table aria-label="${ui.t("pending.givenUp")}">
        <thead><tr>
          <th scope="col">${ui.t("message.id")}</th>
          <th scope="col">${ui.t("message.topic")}</th>
          <th scope="col">${ui.t("pending.producerGroup")}</th>
          <th scope="col">${ui.t("pending.givenUp")}</th>
          <th scope="col"><span class="visually-hidden">${ui.t("pending.action")}</span></th>
        </tr></thead>
        <tbody>
          @for(MessageRow row : view.messages())
            <tr>
              <th scope="row" class="mono"><a href="${row.url()}">${row.msgId()}</a></th>
              <td>@template.message.place(ui = ui, topic = row.properties().getOr(PropertyKeys.REAL_TOPIC, row.topic()))</td>
              <td class="wrap">${row.properties().getOr(PropertyKeys.PRODUCER_GROUP, "")}</td>
              <td>@template.ui.time(ui = ui, millis = row.storeTimestamp(), relative = true)</td>
              <td class="num">@template.pending.act(ui = ui, action = Link.to("transactions", "resume").with("offsetMsgId", row.offsetMsgId()), text = ui.t("pending.resume"), question = ui.t("pending.resume.question", row.msgId()))</td>
            </tr>
          @endfor
        </tbody>
      </table></div>
    @endif
    @template.message.more(ui = ui, shown = view.messages().size(), scanned = view.scanned(), next = view.next())
  </section>
`)
