@import io.apogeemq.console.frame.Ui
@import java.util.OptionalLong
@param Ui ui
@param String broker
@param OptionalLong next
<%-- The foot of one broker's list. --%>
@if(next.isPresent() || !ui.here().parameter("from").isEmpty())
  <nav class="pager" aria-label="${ui.t("pager")}">
    <span></span>
    @if(!ui.here().parameter("from").isEmpty())
      <a class="button small" href="${ui.here().with("broker", "").with("from", "").url()}">${ui.t("pending.first")}</a>
    @endif
    @if(next.isPresent())
      <a class="button small" rel="next" href="${ui.here().with("broker", broker).with("from", next.getAsLong()).url()}">${ui.t("pager.next")}</a>
    @endif
  </nav>
@endif
