@param String name
@param String label
@param String value = ""
@param String example = ""
@param boolean wide = false
<label class="field ${wide ? "wide" : ""}"><span>${label}</span>
  <input name="${name}" value="${value}" placeholder="${example}" autocomplete="off" spellcheck="false">
</label>
