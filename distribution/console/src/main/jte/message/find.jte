@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.SearchPages
@param Ui ui
@param SearchPages.IdQuery input
@param SearchPages.Matches view
@template.layout(ui = ui, title = ui.t("nav.messages"), content = @`
  <form class="card query" role="search" action="/messages" data-tidy>
    <label class="field wide"><span>${ui.t("message.id")}</span>
      <input class="mono" name="id" value="${input.id()}" maxlength="255" autocomplete="off" spellcheck="false" placeholder="${ui.t("message.anyId")}">
    </label>
    @if(ui.policy().showsContent())
      @template.message.field(name = "key", label = ui.t("message.key"), value = input.key())
    @endif
    @template.message.field(name = "topic", label = ui.t("message.topic"), value = input.topic(), example = ui.t("message.allTopics"))
    @template.message.submit(ui = ui, isFiltered = !(input.id() + input.key()).isBlank())
  </form>
  @if((input.id() + input.key()).isBlank())
    <section class="card">
      @template.ui.empty(title = ui.t("message.find.title"), content = @`
        <p>${ui.t("message.find.hint")}</p>
        <a class="button" href="/topics">${ui.t("message.find.topics")}</a>
      `)
    </section>
  @else
    @template.message.matches(ui = ui, matches = view, none = input.id().isBlank() ? ui.absent(view.problems(), ui.t("message.noMatch")) : ui.absent(view.problems(), ui.t("message.notFound", input.id())))
  @endif
`)
