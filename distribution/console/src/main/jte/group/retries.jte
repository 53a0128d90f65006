@import io.apogeemq.console.frame.Ui
@import java.util.OptionalLong
@param Ui ui
@param OptionalLong retries
<%-- What a reset leaves; nothing if that is known to be none. --%>
@if(retries.isEmpty())
  <p class="muted">${ui.t("group.reset.retriesUnknown")}</p>
@elseif(retries.getAsLong() > 0)
  <p class="muted">${ui.t("group.reset.retries", retries.getAsLong())}</p>
@endif
