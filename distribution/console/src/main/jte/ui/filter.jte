@import gg.jte.Content
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String value
@param String label
@param Content more = null
<%-- Sets the parameter q, and those of further fields, while one types. The list must be data-live. --%>
<form class="toolbar" action="${ui.here().path()}" data-filter>
  <input id="filter" type="search" name="q" value="${value}" maxlength="255" autocomplete="off" placeholder="${label}" aria-label="${label}">
  @if(!ui.here().parameter("sort").isEmpty())
    <input type="hidden" name="sort" value="${ui.here().parameter("sort")}">
  @endif
  ${more}
</form>
