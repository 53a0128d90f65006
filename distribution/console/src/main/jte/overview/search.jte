@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.SearchPages
@import io.apogeemq.console.overview.SearchPage
@import java.util.List
@import java.util.Optional
@param Ui ui
@param SearchPage.Query input
@param SearchPage.Found view
@template.layout(ui = ui, title = ui.t("overview.search", input.q()), content = @`
  @template.ui.problems(ui = ui, problems = view.problems())
  @template.overview.names(ui = ui, list = "topics", names = view.topics())
  @template.overview.names(ui = ui, list = "groups", names = view.groups())
  @if(ui.visitor().mayOpen("brokers"))
    @template.overview.names(ui = ui, list = "brokers", names = view.brokers())
  @endif
  @if(!view.messages().isEmpty())
    @template.message.matches(ui = ui, matches = new SearchPages.Matches(view.messages(), Optional.empty(), List.of()), none = "")
  @elseif(!view.isEmpty() && !input.q().isBlank() && ui.policy().showsContent())
    <p><a class="button" href="${Link.to("messages").with("key", input.q().strip()).url()}">${ui.t("overview.search.key")}</a></p>
  @endif
  @if(view.isEmpty())
    <section class="card">
      @template.ui.empty(title = ui.absent(view.problems(), ui.t("frame.noMatch")), content = @`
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
