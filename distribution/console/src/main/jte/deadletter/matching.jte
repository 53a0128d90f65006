@import io.apogeemq.console.deadletter.DeadLetterPages
@import io.apogeemq.console.deadletter.Selection
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param Selection selection
@param DeadLetterPages.Listing view
<%-- In the form of an action: all open dead letters that the search matches. --%>
<input type="hidden" name="all" value="true">
<input type="hidden" name="key" value="${view.filter().key()}">
<input type="hidden" name="originTopic" value="${view.filter().originTopic()}">
<input type="hidden" name="from" value="${selection.from().isBlank() ? "" : String.valueOf(view.filter().beginMillis())}">
<input type="hidden" name="to" value="${selection.to().isBlank() ? "" : String.valueOf(view.filter().endMillis())}">
<p>${ui.t("dlq.everyPage")}</p>
@template.change.plan(ui = ui, of = Link.to("dlq", selection.group(), "open"))
@template.ui.partial(ui = ui, problems = view.problems())
