@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.overview.SearchPage
@param Ui ui
@param SearchPage.Query input
@param SearchPage.Found view
@template.layout(ui = ui, title = ui.t("overview.search", input.q()), content = @`
  @template.ui.problems(ui = ui, problems = view.problems())
  @template.overview.names(ui = ui, list = "topics", names = view.topics())
  @template.overview.names(ui = ui, list = "groups", names = view.groups())
  @template.overview.names(ui = ui, list = "brokers", names = view.brokers())
  @if(view.isEmpty())
    <section class="card">
      @template.ui.empty(title = ui.t("frame.noMatch"), content = @`
        <div class="actions">
          @if(!view.problems().isEmpty() && !input.q().isBlank())
            <a class="button" href="${Link.topic(input.q().strip()).url()}">${ui.t("overview.search.topic")}</a>
            <a class="button" href="${Link.group(input.q().strip()).url()}">${ui.t("overview.search.group")}</a>
          @endif
          <a class="button" href="${Link.to("messages").with("id", input.q().strip()).url()}">${ui.t("overview.search.id")}</a>
        </div>
      `)
    </section>
  @endif
`)
