@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.remoting.protocol.query.MessageState
@param Ui ui
@param MessageState state
@param boolean withGroup = true
<%-- One state of a message, in the words that mqadmin prints. --%>
!{String tone = switch (state.kind()) { case IN_TOPIC, CONSUMED -> "ok"; case DEAD_LETTER, OUT_OF_RETRIES, GIVEN_UP -> "bad"; case RETRY, SET_ASIDE, OPEN_TRANSACTION -> "warn"; case WAITING, REDRIVEN -> "info"; default -> "plain"; };}
!{String form = state.kind() != MessageState.Kind.RETRY ? "" : (state.maxRetries() > 0 ? ".of" : "") + (state.dueMillis() > 0 ? ".at" : "");}
<span class="state">
  @template.ui.badge(tone = tone, text = ui.t("message.now." + state.kind() + form, ui.time(state.dueMillis()), state.retry(), state.maxRetries()))
  @if(withGroup && !state.group().isEmpty())<a href="${Link.group(state.group()).url()}">${state.group()}</a>@endif
</span>
