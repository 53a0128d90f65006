@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param String user
@param String id
@param String name
@param String value
@param List<String> problems
<%-- A button that sets one parameter of a user, after a question. --%>
@template.ui.opener(ui = ui, dialog = id, text = ui.t("user." + id), plain = true)
@template.ui.dialog(ui = ui, id = id, title = ui.t("user." + id + ".title", user), action = Link.to("users", user).url(), submit = ui.t("user." + id), danger = !id.equals("enable"), content = @`
  <p>${ui.t("user." + id + ".hint")}</p>
  <input type="hidden" name="${name}" value="${value}">
  @if(id.equals("finish"))
    <label><input type="checkbox" name="whenUnused" value="true" checked> ${ui.t("user.finish.whenUnused")}</label>
  @endif
  @template.change.partial(ui = ui, problems = problems)
`)
