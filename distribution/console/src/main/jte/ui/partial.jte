@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param List<String> problems
<%-- In the form of an action: the consent to do it without the brokers that are missing. --%>
@if(!problems.isEmpty())
  <label title="${ui.reason(String.join("; ", problems))}"><input type="checkbox" name="partial" value="true" required> ${ui.t("frame.partial")}</label>
@endif
