/** Forms that change something: an edit sends only what the visitor has changed, a password is typed twice, and warnings show on the next page. */

/**
 * @param {string} text
 * @returns {string[]}
 */
function lines(text) {
  return text.split("\n").filter((line) => line.trim() !== "");
}

/**
 * The lines of name=value that are new, and an empty value for each name that is gone.
 * @param {HTMLTextAreaElement} field
 */
function changedLines(field) {
  /** @param {string} line */
  const nameOf = (line) => line.split("=")[0].trim();
  const before = lines(field.defaultValue);
  const after = lines(field.value);
  const gone = before.map(nameOf).filter((name) => !after.map(nameOf).includes(name));
  return [...after.filter((line) => !before.includes(line)), ...gone.map((name) => `${name}=`)].join("\n");
}

document.addEventListener("htmx:configRequest", (event) => {
  const { elt, formData } = /** @type {CustomEvent<{elt: Element, formData: FormData}>} */ (event).detail;
  // An empty value leaves a setting as it is.
  for (const field of elt.querySelectorAll("[data-edit]")) {
    if (field instanceof HTMLTextAreaElement) {
      formData.set(field.name, changedLines(field));
    } else if (field instanceof HTMLSelectElement && field.selectedOptions[0].defaultSelected) {
      formData.set(field.name, "");
    } else if (field instanceof HTMLInputElement) {
      formData.set(field.name, field.value === field.defaultValue ? "" : field.value.trim() || (field.dataset.edit ?? ""));
    }
  }
});

document.addEventListener("input", (event) => {
  const form = event.target instanceof HTMLInputElement ? event.target.form : null;
  const first = form?.elements.namedItem("password");
  const again = form?.querySelector("[data-mismatch]");
  if (first instanceof HTMLInputElement && again instanceof HTMLInputElement) {
    again.setCustomValidity(again.value === first.value ? "" : (again.dataset.mismatch ?? ""));
  }
});

document.addEventListener("htmx:beforeOnLoad", (event) => {
  const text = /** @type {CustomEvent<{xhr: XMLHttpRequest}>} */ (event).detail.xhr.getResponseHeader("Apogee-Warning");
  if (text !== null) {
    sessionStorage.setItem("warning", decodeURIComponent(text));
  }
});

const warning = sessionStorage.getItem("warning");
if (warning !== null) {
  sessionStorage.removeItem("warning");
  const notice = Object.assign(document.createElement("div"), { id: "warning", className: "notice warn", role: "alert", textContent: warning });
  document.querySelector("main")?.prepend(notice);
}

// A group's explanation is checked again when the brokers see something else in it.

const shownSymptoms = () => document.getElementById("figures")?.dataset.symptoms;
let explainedSymptoms = shownSymptoms();

document.addEventListener("refreshed", () => {
  if (shownSymptoms() !== explainedSymptoms) {
    explainedSymptoms = shownSymptoms();
    document.getElementById("explain")?.click();
  }
});
