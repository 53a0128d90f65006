@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.ResetPages
@param Ui ui
@param ResetPages.Order input
@param ResetPages.Moves view
<%-- A fragment, in place of the preview. --%>
!{boolean hasCounts = view.queues().stream().allMatch(it -> it.skipped().isPresent());}
<div class="card-head">
  <div>
    <h2>${ui.t(view.problems().isEmpty() ? "group.reset.done" : "group.reset.partly")}</h2>
    <p class="muted">${hasCounts ? ui.t("group.reset.did", view.skipped(), view.repeated()) : ui.t("group.broadcasting")}</p>
    @template.group.retries(ui = ui, retries = view.retries())
  </div>
  <a class="button" href="${Link.group(input.group()).url()}" autofocus>${ui.t("group.reset.watch")}</a>
</div>
@template.group.moves(ui = ui, moves = view)
