@import io.apogeemq.console.deadletter.DeadLetterPages
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param DeadLetterPages.Open view
<%-- A fragment of a dialog. --%>
<dl class="facts"><dt>${ui.t("dlq.openNow")}</dt><dd class="open">${ui.number(view.count())}${ui.orMore(view.problems())}</dd></dl>
