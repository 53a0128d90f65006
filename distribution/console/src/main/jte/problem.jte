@import io.apogeemq.console.frame.Problem
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param Problem view
@template.layout(ui = ui, title = ui.t(view.titleKey()), content = @`
  <section class="card empty" id="problem" data-retry="${view.mayPass() ? "5" : null}">
    @template.ui.icon(name = "warn")
    <p class="detail">${ui.reason(view.detail())}</p>
    @if(view.status() > 501)
      <p>${ui.t("problem.retry")}</p>
    @endif
    <a class="button" href="/">${ui.t("nav.overview")}</a>
  </section>
`)
