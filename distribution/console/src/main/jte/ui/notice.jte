@import gg.jte.Content
@param String tone = "info"
@param Content content
<%-- Tones: ok, warn, bad, info. --%>
<div class="notice ${tone}">@template.ui.icon(name = tone)<div>${content}</div></div>
