@import io.apogeemq.admin.diagnosis.finding.Diagnosis
@import io.apogeemq.admin.diagnosis.finding.Verdict
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.overview.OverviewPage
@param Ui ui
@param OverviewPage.Overview view
<%-- The doctor can't see a broker that the NameServers have forgotten, so those come first. --%>
!{Diagnosis diagnosis = view.diagnosis().map(it -> it.diagnosis()).orElse(null);}
!{Verdict verdict = diagnosis == null ? Verdict.INCOMPLETE : diagnosis.verdict();}
!{boolean isDown = !view.brokersDown().isEmpty();}
!{var nodesDown = view.nodes().stream().filter(it -> !it.up() && !it.down().isEmpty()).map(it -> it.name()).toList();}
!{String tone = isDown ? "bad" : switch (verdict) { case HEALTHY -> "ok"; case INCOMPLETE -> "info"; case WARNING -> "warn"; case CRITICAL -> "bad"; };}
<section class="card" id="verdict" data-live="${diagnosis == null || view.isExamining() ? 1 : 5}">
  <div class="verdict ${tone}">
    @template.ui.icon(name = tone)
    @if(!nodesDown.isEmpty())
      <h2>${ui.t("overview.nodesDown", nodesDown.size(), String.join(", ", nodesDown))}</h2>
    @elseif(isDown)
      <h2>${ui.t("overview.down", view.brokersDown().size())}</h2>
      @for(var broker : view.brokersDown().subList(0, Math.min(5, view.brokersDown().size())))
        @if(ui.visitor().mayOpen("brokers"))
          <a href="${Link.broker(broker.brokerName()).url()}">${broker.brokerName()} · ${broker.address()}</a>
        @endif
      @endfor
    @else
      <h2>${diagnosis == null ? ui.t("overview.examining") : verdict.text(ui.locale())}</h2>
    @endif
    @if(diagnosis != null)
      <span class="muted" id="diagnosis-age">${ui.t("overview.examined", ui.fromNow(view.diagnosis().get().millis()))}</span>
    @endif
  </div>
  @if(diagnosis != null)
    @template.ui.findings(ui = ui, diagnosis = diagnosis)
  @endif
</section>
