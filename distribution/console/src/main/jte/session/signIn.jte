@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.session.SignInPages
@param Ui ui
@param SignInPages.Form view
<%-- Without the frame of the other pages, which tells about the cluster. --%>
<!DOCTYPE html>
<html lang="${ui.locale().toLanguageTag()}" data-theme="${ui.theme()}">
@template.ui.head(ui = ui, title = ui.t("frame.signIn"))
<body class="lobby">
@template.ui.icons()
<main>
  <p class="brand"><img src="${ui.asset("logo.svg")}" alt="" width="28" height="28">ApogeeMQ</p>
  <form class="card card-body" method="post" action="/sign-in">
    <div>
      <h1>${ui.t("frame.signIn")}</h1>
      <p class="muted">${ui.t("session.hint")}</p>
    </div>
    @if(!view.problem().isEmpty())
      @template.ui.notice(tone = "bad", content = @`<span role="alert">${ui.t(view.problem())}</span>`)
    @endif
    @if(view.hasNewPassword())
      @template.ui.notice(content = @`<span role="status">${ui.t("session.changed")}</span>`)
    @endif
    @if(view.isExposed())
      @template.ui.notice(tone = "warn", content = @`${ui.t("session.exposed")}`)
    @endif
    <input type="hidden" name="next" value="${view.next()}">
    <label class="field"><span>${ui.t("session.name")}</span>
      <input name="name" required autofocus autocomplete="username" autocapitalize="none" spellcheck="false">
    </label>
    <label class="field"><span>${ui.t("session.password")}</span>
      <input name="password" type="password" required autocomplete="current-password">
    </label>
    <button class="button primary" type="submit">${ui.t("frame.signIn")}</button>
  </form>
  @template.ui.languages(ui = ui)
</main>
</body>
</html>
