@import io.apogeemq.admin.diagnosis.finding.Diagnosis
@import io.apogeemq.admin.diagnosis.finding.Finding
@import io.apogeemq.admin.diagnosis.finding.FoldedFinding
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param Diagnosis diagnosis
<%-- The findings of the doctor or the explainer, and what they could not check. Goes into a card. --%>
<div class="findings">
  !{var folded = diagnosis.folded();}
  @for(FoldedFinding finding : folded)
    !{String tone = switch (finding.severity()) { case CRITICAL -> "bad"; case WARNING -> "warn"; case NOTE -> "info"; };}
    <details class="finding" data-kind="${finding.kind().id()}" data-name="${finding.kind().id()}" open="${folded.size() == 1}">
      <summary>
        @template.ui.badge(tone = tone, text = finding.severity().text(ui.locale()))
        <strong>${finding.kind().title(ui.locale())}</strong>
        @if(finding.isList())
          <span class="times">× ${finding.cases().size()}</span>
        @endif
        <span class="evidence">${String.join(" ", finding.cases().stream().map(it -> it.evidence(ui.locale())).toList())}</span>
      </summary>
      @for(var remedy : finding.remedies(ui.locale()))
        @if(finding.isList() && !remedy.cases().isEmpty())
          <ul class="cases">
            @for(Finding one : remedy.cases())
              <li>${finding.evidence(one, ui.locale())} @template.ui.findingLinks(ui = ui, finding = one)</li>
            @endfor
          </ul>
        @endif
        <p>${remedy.text()}</p>
        @for(String command : remedy.commands())
          @template.ui.command(ui = ui, text = command)
        @endfor
      @endfor
      @if(!finding.isList())
        @template.ui.findingLinks(ui = ui, finding = finding.cases().get(0))
      @endif
    </details>
  @endfor
  @for(Finding remark : diagnosis.remarks())
    <p class="unchecked" data-remark="${remark.kind().id()}"><strong>${remark.title(ui.locale())}</strong><br>${remark.evidence(ui.locale())} ${remark.remedy(ui.locale())}</p>
  @endfor
  @if(diagnosis.omitted() > 0)
    <p class="unchecked">${diagnosis.omittedText(ui.locale())}</p>
  @endif
  @for(var unchecked : diagnosis.unchecked())
    <p class="unchecked">${unchecked.text(ui.locale())}</p>
  @endfor
</div>
