@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.pending.TransactionPages
@param Ui ui
@param TransactionPages.Listing view
@template.pending.transactionFrame(ui = ui, isOpen = true, content = @`
  @template.ui.problems(ui = ui, problems = view.problems())
  @for(TransactionPages.OnBroker broker : view.brokers())
    <section class="card">
      <div class="card-head"><h2>${broker.brokerName()}</h2><span class="muted">${ui.t("pending.open.count", broker.open())}</span></div>
      @if(broker.transactions().isEmpty())
        <p class="muted">${ui.t("pending.open.none")}</p>
      @else
        <div class="table-wrap"><table>
          <thead><tr>
            <th scope="col">${ui.t("message.id")}</th>
            <th scope="col">${ui.t("message.topic")}</th>
            <th scope="col">${ui.t("pending.producerGroup")}</th>
            <th scope="col" class="num">${ui.t("pending.age")}</th>
            <th scope="col" class="num">${ui.t("pending.checks")}</th>
          </tr></thead>
          <tbody>
            @for(var open : broker.transactions())
              <tr>
                <th scope="row" class="mono"><a href="${Link.to("messages", open.offsetMsgId()).url()}">${open.msgId()}</a></th>
                <td>@template.message.place(ui = ui, topic = open.topic())</td>
                <td class="wrap">${open.producerGroup()}</td>
                <td class="num">${ui.duration(open.ageMillis())}</td>
                <td class="num">${open.checks()}</td>
              </tr>
            @endfor
          </tbody>
        </table></div>
      @endif
      @template.pending.more(ui = ui, broker = broker.brokerName(), next = broker.next())
    </section>
  @endfor
`)
