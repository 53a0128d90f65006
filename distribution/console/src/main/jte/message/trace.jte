@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.MessageView
@param Ui ui
@param MessageView view
<section class="card" id="trace">
  <div class="card-head"><h2>${ui.t("message.trace")}</h2></div>
  @if(view.trace().isEmpty())
    <p class="muted">${ui.t("message.trace.none")}</p>
  @else
    <ol class="timeline">
      @for(var step : view.trace())
        !{boolean isTransaction = step.kind().equals("transaction");}
        !{String tone = switch (step.status()) { case "success" -> "ok"; case "failed" -> "bad"; default -> "info"; };}
        <li class="${tone}">
          <div>
            <strong>${ui.t("message.trace." + step.kind(), step.group())}</strong>
            @template.ui.badge(tone = tone, text = isTransaction ? step.status() : ui.t("message.trace." + step.status()))
          </div>
          <div class="muted">${ui.exactTime(step.timeMillis())} · ${step.clientHost()}@if(step.costMillis() >= 0) · ${ui.duration(step.costMillis())}@endif</div>
        </li>
      @endfor
    </ol>
  @endif
</section>
