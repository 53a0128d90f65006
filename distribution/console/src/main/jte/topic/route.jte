@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.topic.TopicPages
@param Ui ui
@param TopicPages.Name input
@param TopicPages.Route view
@template.topic.frame(ui = ui, topic = input.topic(), tab = "route", content = @`
  <p class="muted">${ui.t("topic.route.hint")}</p>
  <section class="card table-wrap" id="route" data-live="5">
    <table aria-label="${ui.t("topic.tab.route")}">
      <thead>
      <tr>
        <th scope="col">${ui.t("broker.name")}</th>
        <th scope="col">${ui.t("topic.address")}</th>
        <th scope="col" class="num">${ui.t("topic.readQueues")}</th>
        <th scope="col" class="num">${ui.t("topic.writeQueues")}</th>
        <th scope="col">${ui.t("topic.perm")}</th>
      </tr>
      </thead>
      <tbody>
      @for(TopicPages.Hop hop : view.brokers())
        <tr>
          <th scope="row" class="name">@template.ui.broker(ui = ui, name = hop.brokerName())<small>${hop.cluster()}</small></th>
          <td>
            @for(var member : hop.addresses().entrySet())
              <div><span class="mono">${member.getValue()}</span> <span class="muted">${member.getKey() == 0 ? ui.t("broker.master") : ui.t("broker.slave", member.getKey().toString())}</span></div>
            @endfor
          </td>
          <td class="num">${ui.number(hop.readQueueNums())}</td>
          <td class="num">${ui.number(hop.writeQueueNums())}</td>
          <td class="mono">${hop.perm()}</td>
        </tr>
      @endfor
      </tbody>
    </table>
    @if(!view.order().isEmpty())
      <dl class="facts"><dt>${ui.t("topic.order")}</dt><dd class="mono">${view.order()}</dd></dl>
    @endif
  </section>
`)
