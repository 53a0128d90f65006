@param String tone = "plain"
@param String text
<%-- Tones: ok, warn, bad, info, plain. --%>
<span class="badge ${tone}">${text}</span>
