@import gg.jte.Content
@param String title
@param Content content = null
<div class="empty">
  @template.ui.icon(name = "empty")
  <p class="detail">${title}</p>
  ${content}
</div>
