@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param Link action
@param String text
@param String question
<%-- The button of a row. The action's parameters are in its URL. --%>
@if(ui.policy().mayChange())
  <button class="button small" type="button" hx-post="${action.url()}" hx-swap="none" hx-confirm="${question}">${text}</button>
@endif
