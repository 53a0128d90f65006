@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.ResetPages
@import java.util.Locale
@param Ui ui
@param ResetPages.Query input
@param ResetPages.Form view
@template.group.frame(ui = ui, group = input.group(), tab = "reset", content = @`
  <form class="card query" id="reset" action="${ui.here().path()}">
    <label class="field"><span>${ui.t("message.topic")}</span>
      <input name="topic" list="topics" required autocomplete="off" value="${input.topic().isEmpty() && !view.topics().isEmpty() ? view.topics().get(0) : input.topic()}">
    </label>
    <datalist id="topics">
      @for(String topic : view.topics())
        <option value="${topic}"></option>
      @endfor
    </datalist>
    <label class="field"><span>${ui.t("group.reset.to")}</span>
      <select name="to">
        @for(ResetPages.Target target : ResetPages.Target.values())
          <option value="${target.name().toLowerCase(Locale.ROOT)}" selected="${target == input.to()}">${ui.t("group.reset.to." + target)}</option>
        @endfor
      </select>
    </label>
    @template.message.field(name = "time", label = ui.t("group.reset.time"), value = input.time().isEmpty() ? "-15m" : input.time(), example = "2026-11-22 08:00")
    <div class="actions"><button class="button ${view.preview().isEmpty() ? "primary" : ""}" type="submit">${ui.t("group.reset.preview")}</button></div>
  </form>
  @template.ui.times(ui = ui)
  @if(!view.problem().isEmpty())
    @template.ui.notice(tone = "bad", content = @`<span role="alert">${view.problem()}</span>`)
  @elseif(view.preview().isEmpty())
    <p class="muted">${ui.t("group.reset.hint")}</p>
  @else
    !{ResetPages.Moves moves = view.preview().get();}
    !{boolean hasCounts = moves.queues().stream().allMatch(it -> it.skipped().isPresent());}
    @template.ui.problems(ui = ui, problems = moves.problems())
    <section class="card" id="moves" aria-live="polite">
      <div class="card-head">
        <div>
          <h2>${ui.t("group.reset.preview")}</h2>
          <p class="muted">${hasCounts ? ui.t("group.reset.would", moves.skipped(), moves.repeated()) : ui.t("group.broadcasting")}</p>
          @template.group.retries(ui = ui, retries = moves.retries())
        </div>
        @if(ui.policy().mayChange())
          <form class="toolbar" hx-post="${ui.here().path()}" hx-target="#moves" hx-sync="this:drop">
            <input type="hidden" name="topic" value="${moves.topic()}">
            <input type="hidden" name="plan" value="${moves.plan()}">
            <p class="form-error" role="alert"></p>
            @if(moves.retries().orElse(1) > 0)
              <label><input type="checkbox" name="dropRetries" value="true"> ${ui.t("group.reset.dropRetries")}</label>
            @endif
            @template.ui.partial(ui = ui, problems = moves.problems())
            <button class="button primary ${moves.skipped() > 0 ? "danger" : ""}" id="apply" type="submit">${ui.t("group.reset.apply", input.group())}</button>
          </form>
        @endif
      </div>
      @template.group.moves(ui = ui, moves = moves)
    </section>
  @endif
`)
