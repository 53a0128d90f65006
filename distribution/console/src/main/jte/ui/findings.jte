@import io.apogeemq.admin.finding.About
@import io.apogeemq.admin.finding.Diagnosis
@import io.apogeemq.admin.finding.Finding
@import io.apogeemq.admin.finding.Kind
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param Diagnosis diagnosis
<%-- The findings of the doctor or the explainer, and what they could not check. Goes into a card. --%>
<div class="findings">
  @for(Finding finding : diagnosis.findings())
    !{About about = finding.about();}
    !{String tone = switch (finding.severity()) { case CRITICAL -> "bad"; case WARNING -> "warn"; case NOTE -> "info"; };}
    <details class="finding" data-kind="${finding.kind().id()}" data-name="${finding.kind().id()} ${about.toString()}" open="${diagnosis.findings().size() == 1}">
      <summary>
        @template.ui.badge(tone = tone, text = finding.severity().text(ui.locale()))
        <strong>${finding.title(ui.locale())}</strong>
        <span class="evidence">${finding.evidence(ui.locale())}</span>
      </summary>
      <p>${finding.remedy(ui.locale())}</p>
      @if(finding.command().isPresent())
        @template.ui.command(ui = ui, text = finding.command().get())
      @endif
      <p class="links">
        @if(!about.group().isEmpty())
          <a href="${Link.to(finding.kind() == Kind.DEAD_LETTERS_GROWING ? "dlq" : "groups", about.group()).url()}">@template.ui.icon(name = "groups")${about.group()}</a>
        @endif
        @if(!about.topic().isEmpty())
          <a href="${Link.topic(about.topic()).url()}">@template.ui.icon(name = "topics")${about.topic()}</a>
        @endif
        @if(!about.brokerName().isEmpty())
          <a href="${Link.broker(about.brokerName()).url()}">@template.ui.icon(name = "brokers")${about.brokerName()}</a>
        @endif
        @if(finding.kind() == Kind.OLD_TRANSACTIONS)
          <a href="/transactions">@template.ui.icon(name = "transactions")${ui.t("nav.transactions")}</a>
        @endif
      </p>
    </details>
  @endfor
  @if(diagnosis.omitted() > 0)
    <p class="unchecked">${diagnosis.omittedText(ui.locale())}</p>
  @endif
  @for(var unchecked : diagnosis.unchecked())
    <p class="unchecked">${unchecked.text(ui.locale())}</p>
  @endfor
</div>
