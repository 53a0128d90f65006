@import io.apogeemq.console.broker.BrokerPages
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param BrokerPages.Query input
@param BrokerPages.Listing view
@template.layout(ui = ui, title = ui.t("nav.brokers"), content = @`
  @template.ui.filter(ui = ui, value = input.q(), label = ui.t("broker.filter"))
  <section class="card" id="brokers" data-live="3">
    @if(view.brokers().total() == 0)
      @template.ui.empty(title = ui.t(input.q().isEmpty() ? "broker.none" : "frame.noMatch"))
    @else
      <div class="table-wrap">
        <table aria-label="${ui.t("nav.brokers")}">
          <thead>
          <tr>
            @template.ui.sortable(ui = ui, page = view.brokers(), column = "name", text = ui.t("broker.name"))
            <th scope="col">${ui.t("broker.role")}</th>
            <th scope="col">${ui.t("broker.state")}</th>
            <th scope="col">${ui.t("broker.replication")}</th>
            @template.ui.sortable(ui = ui, page = view.brokers(), column = "in", text = ui.t("frame.in"), numeric = true)
            @template.ui.sortable(ui = ui, page = view.brokers(), column = "out", text = ui.t("frame.out"), numeric = true)
            @template.ui.sortable(ui = ui, page = view.brokers(), column = "disk", text = ui.t("broker.disk"), numeric = true)
            <th scope="col">${ui.t("broker.program")}</th>
          </tr>
          </thead>
          <tbody>
          @for(var broker : view.brokers().items())
            @template.broker.row(ui = ui, broker = broker)
          @endfor
          </tbody>
        </table>
      </div>
      @template.ui.pager(ui = ui, page = view.brokers())
    @endif
  </section>
`)
