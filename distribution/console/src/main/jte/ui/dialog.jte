@import gg.jte.Content
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String id
@param String title
@param String action
@param String submit
@param boolean danger = false
@param String confirmName = ""
@param Content content
<%-- The form of an action. With a confirmName, that must be typed, and is sent as "confirm". --%>
@if(ui.policy().mayChange())
  <dialog id="${id}" aria-labelledby="${id}-title">
    <form method="post" action="${action}" hx-post="${action}" hx-swap="none" hx-sync="this:drop">
      <h2 id="${id}-title">${title}</h2>
      ${content}
      @if(!confirmName.isEmpty())
        <label class="field"><span>${ui.t("frame.typeName", confirmName)}</span>
          <input name="confirm" required autocomplete="off" data-must-be="${confirmName}">
        </label>
      @endif
      <p class="form-error" role="alert"></p>
      <div class="actions">
        <button class="button" type="button" data-close>${ui.t("frame.cancel")}</button>
        <button class="button primary ${danger ? "danger" : ""}" type="submit">${submit}</button>
      </div>
    </form>
  </dialog>
@endif
