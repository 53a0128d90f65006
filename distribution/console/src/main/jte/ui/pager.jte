@import io.apogeemq.console.frame.Page
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param Page<?> page
!{long before = (page.page() - 1L) * page.pageSize();}
<nav class="pager" aria-label="${ui.t("pager")}">
  <span>${page.items().isEmpty() ? ui.t("pager.none", page.total()) : ui.t("pager.rows", before + 1, before + page.items().size(), page.total())}</span>
  @if(page.page() > 1)
    <a class="button small" rel="prev" href="${ui.here().with("page", Math.min(page.page() - 1, page.lastPage())).url()}">${ui.t("pager.previous")}</a>
  @endif
  @if(page.page() < page.lastPage())
    <a class="button small" rel="next" href="${ui.here().with("page", page.page() + 1).url()}">${ui.t("pager.next")}</a>
  @endif
</nav>
