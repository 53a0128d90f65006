@import io.apogeemq.console.broker.BrokerPages
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param BrokerPages.RowQuery input
@param BrokerPages.Rows view
@template.broker.frame(ui = ui, name = input.broker(), content = @`
  @template.ui.filter(ui = ui, value = input.q(), label = ui.t("broker.filterKeys"), more = @`
    <select name="id" aria-label="${ui.t("broker.role")}">
      @for(var member : view.members())
        <option value="${member.brokerId()}" selected="${member.equals(view.member())}">${member.isMaster() ? ui.t("broker.master") : ui.t("broker.slave", Long.toString(member.brokerId()))} · ${member.address()}</option>
      @endfor
    </select>
  `)
  <section class="card table-wrap" id="rows" data-live="5">
    @if(view.values().isEmpty())
      @template.ui.empty(title = ui.t("frame.noMatch"))
    @else
      <table class="pairs" aria-label="${input.broker()}">
        <thead><tr><th scope="col">${ui.t("broker.key")}</th><th scope="col">${ui.t("broker.value")}</th></tr></thead>
        <tbody>
        @for(var row : view.values().entrySet())
          <tr><th scope="row">${row.getKey()}</th><td class="mono wrap">${row.getValue()}</td></tr>
        @endfor
        </tbody>
      </table>
    @endif
  </section>
`)
