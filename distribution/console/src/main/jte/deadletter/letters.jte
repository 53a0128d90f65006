@import io.apogeemq.common.message.CarriedFrom
@import io.apogeemq.console.deadletter.DeadLetterPages
@import io.apogeemq.console.deadletter.RedrivePages
@import io.apogeemq.console.deadletter.Selection
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.MessageRow
@import io.apogeemq.remoting.protocol.redrive.LetterState
@param Ui ui
@param DeadLetterPages.Query input
@param DeadLetterPages.Listing view
!{Selection selection = input.selection();}
!{String group = selection.group();}
!{DeadLetterPages.Total total = view.total();}
!{String scope = selection.isAll() ? "all" : "matching";}
!{boolean mayRedrive = ui.policy().mayChange() && view.redrives().isPresent();}
!{boolean isRunning = view.redrives().filter(RedrivePages.Redrives::isRunning).isPresent();}
!{boolean wasRedriven = view.redrives().filter(it -> !it.redrives().isEmpty()).isPresent();}
!{String period = isRunning ? "1" : input.isFiltered() ? "30" : "5";}
@template.group.frame(ui = ui, group = group, tab = "dlq", badges = @`
  <span id="total" data-live="${period}">@template.ui.badge(tone = total.open() > 0 ? "bad" : view.problems().isEmpty() ? "ok" : "warn", text = total.stored() == 0 ? ui.absent(view.problems(), ui.t("dlq.total", 0)) : total.hasStates() ? ui.t("dlq.openOf", total.open(), total.stored()) : ui.t("dlq.total", total.stored()))</span>
`, content = @`
  <form class="card query" role="search" action="${ui.here().path()}" data-tidy>
    @template.message.field(name = "id", label = ui.t("message.id"), value = input.id(), wide = true)
    @if(ui.policy().showsContent())
      @template.message.field(name = "key", label = ui.t("message.key"), value = selection.key())
    @endif
    @template.message.field(name = "originTopic", label = ui.t("message.originTopic"), value = selection.originTopic())
    @template.message.field(name = "from", label = ui.t("message.from"), value = selection.from(), example = "-15m")
    @template.message.field(name = "to", label = ui.t("message.to"), value = selection.to(), example = "now")
    @if(!total.lacksStates() || total.hasStates())
      <label class="field"><span>${ui.t("group.state")}</span>
        <select name="state">
          <option value="">${ui.t("dlq.state.any")}</option>
          @for(LetterState state : LetterState.values())
            <option value="${state.word()}" selected="${input.state().orElse(null) == state}">${ui.t("dlq.state." + state)}</option>
          @endfor
        </select>
      </label>
    @endif
    @template.message.submit(ui = ui, isFiltered = input.isFiltered())
  </form>
  @template.ui.times(ui = ui)
  <div class="stack optional" id="redrives" data-live="${period}">
    @template.ui.problems(ui = ui, problems = view.problems())
    @if(view.redrives().isEmpty())
      @template.ui.notice(content = @`${ui.t("dlq.unsupported")}`)
    @elseif(total.lacksStates())
      @template.ui.notice(content = @`${ui.t("dlq.noStates")}`)
    @endif
    @if(wasRedriven)
      @template.deadletter.redrives(ui = ui, group = group, view = view.redrives().get())
    @endif
  </div>
  <section class="card" id="letters" data-live="${period}" data-selection>
    @if(view.deadLetters().isEmpty())
      @template.ui.empty(title = view.next().isPresent() ? ui.t("message.noneYet", view.scanned()) : ui.absent(view.problems(), ui.t(input.isFiltered() ? "message.noMatch" : "dlq.noneInGroup")))
    @else
      <div class="card-head">
        <div class="toolbar">
          @if(mayRedrive && total.open() > 0 && input.state().orElse(LetterState.OPEN) == LetterState.OPEN)
            <button class="button primary" type="button" data-open="redrive-selected" data-needs-selection disabled>${ui.t("dlq.redrive.selected")}</button>
            @if(input.id().isBlank())
              <button class="button" type="button" data-open="redrive-all">${ui.t("dlq.redrive." + scope)}</button>
            @endif
            @if(total.hasStates())
              <button class="button" type="button" data-open="dismiss-selected" data-needs-selection disabled>${ui.t("dlq.dismiss.selected")}</button>
              @if(input.id().isBlank())
                <button class="button" type="button" data-open="dismiss-all">${ui.t("dlq.dismiss." + scope)}</button>
              @endif
            @endif
          @endif
        </div>
        @if(ui.policy().showsContent() && input.id().isBlank())
          <div class="toolbar">
            <a class="button small" href="${selection.exportUrl("jsonl", input.state(), !view.problems().isEmpty())}">@template.ui.icon(name = "download")JSONL</a>
            <a class="button small" href="${selection.exportUrl("csv", input.state(), !view.problems().isEmpty())}">@template.ui.icon(name = "download")CSV</a>
          </div>
        @endif
      </div>
      <div class="table-wrap"><table class="lines" aria-label="${ui.t("nav.dlq")}">
        <thead><tr>
          @if(mayRedrive)
            <th scope="col" class="col-check"><input type="checkbox" data-select-all aria-label="${ui.t("dlq.selectAll")}"></th>
          @endif
          <th scope="col" class="col-id">${ui.t("message.id")}</th>
          <th scope="col" class="col-since">${ui.t("dlq.since")}</th>
          <th scope="col" class="col-tag">${ui.t("message.originTopic")}</th>
          @if(ui.policy().showsContent())
            <th scope="col" class="col-keys">${ui.t("message.keys")}</th>
            <th scope="col">${ui.t("message.body")}</th>
          @endif
          <th scope="col" class="col-tag">${ui.t("group.state")}</th>
        </tr></thead>
        <tbody>
          @for(DeadLetterPages.Letter letter : view.deadLetters())
            !{MessageRow row = letter.message();}
            <tr>
              @if(mayRedrive)
                <td class="col-check">
                  @if(letter.isOpen())
                    <input type="checkbox" name="id" value="${row.offsetMsgId()}" aria-label="${row.msgId()}">
                  @endif
                </td>
              @endif
              <th scope="row" class="mono"><a href="${row.url()}">${row.msgId()}</a><span class="below muted">${row.brokerName()}, ${ui.t("message.atOffset", Long.toString(row.queueOffset()))}</span>@if(letter.reason().isPresent())<span class="below reason">${letter.reason().get()}</span>@endif</th>
              <td>@template.ui.time(ui = ui, millis = CarriedFrom.deadSince(row.properties(), row.storeTimestamp()), relative = true)</td>
              <td>${letter.originTopic()}</td>
              @if(ui.policy().showsContent())
                <td class="mono">${row.keys().orElse("")}</td>
                @template.message.preview(ui = ui, row = row)
              @endif
              <td>
                @if(letter.redrivenMillis().isPresent())
                  <span class="badge ok" title="${ui.time(letter.redrivenMillis().getAsLong())}">${ui.t("dlq.state.REDRIVEN")}</span>
                @elseif(letter.state().isPresent())
                  !{LetterState state = letter.state().get();}
                  <span class="badge ${letter.isOpen() ? "bad" : state == LetterState.REDRIVEN ? "ok" : "plain"}" title="${state == LetterState.MOVED ? ui.t("dlq.moved") : ui.t("dlq.failed", row.reconsumeTimes())}">${ui.t("dlq.state." + state)}</span>
                @else
                  @template.ui.badge(tone = "bad", text = ui.t("dlq.failed", row.reconsumeTimes()))
                @endif
              </td>
            </tr>
          @endfor
        </tbody>
      </table></div>
    @endif
    @template.message.more(ui = ui, shown = view.deadLetters().size(), scanned = view.scanned(), next = view.next())
  </section>
  @if(mayRedrive)
    <div class="contents" hx-include="#letters input[name=id]">
      @template.deadletter.redrive(ui = ui, id = "redrive-selected", group = group, title = ui.t("dlq.redrive.selected"))
      @template.deadletter.dismiss(ui = ui, id = "dismiss-selected", group = group, title = ui.t("dlq.dismiss.selected"))
    </div>
    @template.deadletter.redrive(ui = ui, id = "redrive-all", group = group, title = ui.t("dlq.redrive." + scope), withRate = true, content = @`
      @template.deadletter.matching(ui = ui, selection = selection, view = view)
    `)
    @template.deadletter.dismiss(ui = ui, id = "dismiss-all", group = group, title = ui.t("dlq.dismiss." + scope), content = @`
      @template.deadletter.matching(ui = ui, selection = selection, view = view)
    `)
  @endif
`)
