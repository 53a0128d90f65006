@import io.apogeemq.admin.diagnosis.finding.Diagnosis
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param Diagnosis view
<%-- A fragment: the checks can take seconds, which the page does not wait for. --%>
!{String tone = switch (view.verdict()) { case HEALTHY -> "ok"; case INCOMPLETE -> "info"; case WARNING -> "warn"; case CRITICAL -> "bad"; };}
<p class="verdict-line ${tone}">
  @template.ui.icon(name = tone)${view.verdict().text(ui.locale())}
  <span class="muted">${ui.t("group.explanation.at", ui.time(System.currentTimeMillis()))}</span>
</p>
@template.ui.findings(ui = ui, diagnosis = view)
