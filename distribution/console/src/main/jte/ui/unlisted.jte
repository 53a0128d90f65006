@import io.apogeemq.console.frame.Ui
@param Ui ui
<%-- In place of an empty list that may not be empty. --%>
@template.ui.empty(title = ui.t("frame.unlisted"), content = @`<p>${ui.t("frame.unlisted.hint")}</p>`)
