@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.user.Account
@param Ui ui
@param Account user
@template.ui.badge(tone = user.enabled() ? "ok" : "bad", text = ui.t(user.enabled() ? "user.enabled" : "user.disabled"))
@if(user.superUser())
  @template.ui.badge(tone = "info", text = ui.t("user.super"))
@endif
@if(user.rotating())
  @template.ui.badge(tone = "warn", text = ui.t("user.rotating"))
@endif
@if(user.locked())
  @template.ui.badge(tone = "bad", text = ui.t("user.locked"))
@endif
