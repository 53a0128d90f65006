@import gg.jte.Content
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param boolean isOpen
@param Content content
@template.layout(ui = ui, title = ui.t("nav.transactions"), content = @`
  <nav class="tabs" aria-label="${ui.t("nav.transactions")}">
    @template.ui.tab(href = "/transactions", text = ui.t("pending.open"), current = isOpen)
    @if(ui.visitor().mayOpen("given-up"))
      @template.ui.tab(href = "/transactions/given-up", text = ui.t("pending.givenUp"), current = !isOpen)
    @endif
  </nav>
  <div id="transactions" data-live="5">${content}</div>
`)
