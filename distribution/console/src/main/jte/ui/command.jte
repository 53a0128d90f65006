@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String text
<div class="command"><code>${text}</code><button class="button small quiet" type="button" data-copy="${text}">${ui.t("frame.copy")}</button></div>
