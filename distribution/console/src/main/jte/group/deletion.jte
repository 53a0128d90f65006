@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.GroupChanges
@param Ui ui
@param GroupChanges.Loss view
<%-- A fragment of the dialog. --%>
@template.ui.problems(ui = ui, problems = view.problems())
<dl class="facts">
  <dt>${ui.t("group.delete.count")}</dt>
  <dd id="unread">${view.unread().isPresent() ? ui.number(view.unread()) + ui.orMore(view.problems()) : ui.t("change.notTold")}</dd>
</dl>
