@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.Found
@import io.apogeemq.console.message.SearchPages
@param Ui ui
@param SearchPages.Query input
@param SearchPages.Listing view
!{Found found = view.found();}
@template.topic.frame(ui = ui, topic = input.topic(), tab = "messages", content = @`
  <form class="card query" role="search" action="${ui.here().path()}" data-tidy>
    @template.message.field(name = "id", label = ui.t("message.id"), value = input.id(), wide = true)
    @if(ui.policy().showsContent())
      @template.message.field(name = "key", label = ui.t("message.key"), value = input.key())
    @endif
    @template.message.field(name = "tag", label = ui.t("message.tag"), value = input.tag(), example = "A || B")
    @template.message.field(name = "from", label = ui.t("message.from"), value = input.from(), example = "-15m")
    @template.message.field(name = "to", label = ui.t("message.to"), value = input.to(), example = "2026-11-22 08:00")
    <span class="break"></span>
    @template.message.field(name = "queue", label = ui.t("message.queue"), value = input.queue(), example = "broker-a/0")
    @template.message.field(name = "offset", label = ui.t("message.upToOffset"), value = input.offset())
    @if(ui.policy().showsContent())
      @template.message.field(name = "text", label = ui.t("message.text"), value = input.text(), wide = true)
      <label class="field wide"><span>${ui.t("message.sql")}</span>
        <input class="mono" name="sql" value="${input.sql()}" placeholder="region = 'eu' AND amount > 100" autocomplete="off" spellcheck="false">
      </label>
    @endif
    @template.message.submit(ui = ui, isFiltered = input.isFiltered())
  </form>
  @template.ui.times(ui = ui)
  @if(!view.mistake().isEmpty())
    @template.ui.notice(tone = "bad", content = @`<span role="alert">${view.mistake()}</span>`)
  @else
    @template.ui.problems(ui = ui, problems = found.problems())
    <section class="card" id="messages">
      @if(!found.messages().isEmpty())
        <div class="table-wrap"><table class="lines" aria-label="${ui.t("topic.tab.messages")}">
          @template.message.head(ui = ui)
          <tbody>@template.message.rows(ui = ui, view = found.messages())</tbody>
        </table></div>
      @elseif(found.next().isPresent())
        @template.ui.empty(title = ui.t("message.noneYet", found.scanned()))
      @elseif(input.isFiltered() || !input.before().isEmpty())
        @template.ui.empty(title = ui.absent(found.problems(), ui.t("message.noMatch")))
      @else
        @template.ui.empty(title = ui.absent(found.problems(), ui.t("message.none")))
      @endif
      @template.message.more(ui = ui, shown = found.messages().size(), scanned = found.scanned(), next = found.next(), reach = !input.isFiltered() ? "" : found.readBackTo().map(it -> ui.t("message.readBackTo", ui.time(it))).orElse(found.problems().isEmpty() ? ui.t("message.readAll") : ""))
    </section>
  @endif
`)
