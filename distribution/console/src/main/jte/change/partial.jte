@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param List<String> problems
<%-- A problem of the page may only be a right that the user lacks, so the consent is not required. --%>
@if(!problems.isEmpty())
  <label title="${ui.reason(String.join("; ", problems))}"><input type="checkbox" name="partial" value="true"> ${ui.t("frame.partial")}</label>
@endif
