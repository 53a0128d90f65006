@import io.apogeemq.console.frame.Ui
@param Ui ui
@param boolean isFiltered
@param String text = ""
<div class="actions">
  <button class="button primary" type="submit">${text.isEmpty() ? ui.t("message.search") : text}</button>
  @if(isFiltered)
    <a class="button" href="${ui.here().path()}">${ui.t("message.clear")}</a>
  @endif
</div>
