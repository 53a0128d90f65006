@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.overview.OverviewPage
@param Ui ui
@param OverviewPage.Query input
@param OverviewPage.Overview view
@if(view.denied())
@template.layout(ui = ui, title = ui.t("nav.overview"), content = @`
  <section class="card">
    @template.ui.empty(title = ui.t("overview.denied"), content = @`<p>${ui.t("frame.unlisted.hint")}</p>`)
  </section>
`)
@else
@template.overview.figures(ui = ui, input = input, view = view)
@endif
