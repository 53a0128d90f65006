@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param List<String> problems
<%-- Why a page shows less than the whole cluster. --%>
@if(!problems.isEmpty())
  @template.ui.notice(tone = "warn", content = @`
    <strong>${ui.t("frame.incomplete")}</strong>
    @for(String problem : problems.subList(0, Math.min(5, problems.size())))
      <div>${ui.reason(problem)}</div>
    @endfor
  `)
@endif
