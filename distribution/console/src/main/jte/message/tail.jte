@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.TailPages
@param Ui ui
@param TailPages.Query input
@param TailPages.Checked view
@template.topic.frame(ui = ui, topic = input.topic(), tab = "tail", content = @`
  <form class="card query" role="search" action="${ui.here().path()}" data-tidy>
    @template.message.field(name = "tag", label = ui.t("message.tag"), value = input.tag(), example = "A || B")
    @if(ui.policy().showsContent())
      @template.message.field(name = "key", label = ui.t("message.key"), value = input.key())
      @template.message.field(name = "sql", label = ui.t("message.sql"), value = input.sql(), example = "region = 'eu' AND amount > 100", wide = true)
    @endif
    <label class="field"><span>${ui.t("message.tail.rate")}</span>
      <input type="number" name="rate" min="2" max="200" value="${input.rate()}">
    </label>
    @template.message.submit(ui = ui, isFiltered = !(input.tag() + input.key() + input.sql()).isEmpty(), text = ui.t("message.tail.apply"))
  </form>
  @if(!view.mistake().isEmpty())
    @template.ui.notice(tone = "bad", content = @`<span role="alert">${view.mistake()}</span>`)
  @else
    <section class="card" id="tail" data-events="${input.eventsUrl()}" data-state="connecting">
      <div class="card-head">
        <div class="toolbar">
          <span role="status">
            <span class="badge" data-when="connecting">${ui.t("message.tail.connecting")}</span>
            <span class="badge ok pulse" data-when="live">${ui.t("message.tail.live")}</span>
            <span class="badge warn" data-when="paused">${ui.t("message.tail.paused")}</span>
          </span>
          <span class="muted">${ui.t("message.tail.received")} <strong id="tail-received">0</strong></span>
          <span class="muted" title="${ui.t("message.tail.skipped.hint")}">${ui.t("message.tail.skipped")} <strong id="tail-skipped">0</strong></span>
        </div>
        <button class="button small" id="tail-pause" type="button" data-pause="${ui.t("message.tail.pause")}" data-resume="${ui.t("message.tail.resume")}">${ui.t("message.tail.pause")}</button>
      </div>
      <p class="notice warn" id="tail-problem" role="status" data-gap="${ui.t("message.tail.gap")}" hidden></p>
      <div class="table-wrap"><table class="lines" aria-label="${ui.t("topic.tab.tail")}">
        @template.message.head(ui = ui)
        <tbody></tbody>
      </table></div>
      @template.ui.empty(title = ui.t("message.tail.waiting"))
    </section>
  @endif
`)
