@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param Link of
<%-- In a dialog: what its change would do, read each time that it opens. --%>
<div hx-get="${of.url()}" hx-trigger="intersect" hx-swap="innerHTML" hx-sync="this:replace" aria-live="polite">
  <p class="muted">${ui.t("change.counting")}</p>
</div>
