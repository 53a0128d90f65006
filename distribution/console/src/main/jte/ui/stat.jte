@param String label
@param String value
@param String href = ""
@param String note = ""
@param String tone = ""
<%-- A figure; goes into <div class="stats">. --%>
<div class="stat ${tone}">
  @if(href.isEmpty())
    <span class="label">${label}</span>
  @else
    <a class="label" href="${href}">${label}</a>
  @endif
  <span class="value">${value}</span>
  @if(!note.isEmpty())
    <span class="note">${note}</span>
  @endif
</div>
