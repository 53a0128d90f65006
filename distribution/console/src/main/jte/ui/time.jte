@import io.apogeemq.console.frame.Ui
@import java.time.Instant
@param Ui ui
@param long millis
@param boolean relative = false
<%-- A time in the visitor's zone, with the rest on hover. 0 or less means never. --%>
@if(millis <= 0)
  <span class="muted">${Ui.UNKNOWN}</span>
@else
  !{String utc = Instant.ofEpochMilli(millis).toString();}
  <time datetime="${utc}" title="${relative ? ui.time(millis) : ui.fromNow(millis)} · ${utc}">${relative ? ui.fromNow(millis) : ui.time(millis)}</time>
@endif
