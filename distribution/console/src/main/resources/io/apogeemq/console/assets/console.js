/** What all pages do: live regions, filters, dialogs, errors of forms, the theme and the keyboard. */

const TOAST_MILLIS = 6000;
const TYPING_MILLIS = 150;
const REQUEST_MILLIS = 35000;
const FOCUSABLE = "a[href], button, summary, input, select";

/**
 * @param {string} selector
 * @param {ParentNode} [root]
 * @returns {HTMLElement[]}
 */
function all(selector, root = document) {
  return [...root.querySelectorAll(selector)].filter((it) => it instanceof HTMLElement);
}

/**
 * The element around the target of an event.
 * @param {Event} event
 * @param {string} selector
 * @returns {HTMLElement | null}
 */
function around(event, selector) {
  return event.target instanceof Element ? event.target.closest(selector) : null;
}

/**
 * @param {string} name
 * @param {string} value
 */
function remember(name, value) {
  document.cookie = `apogee-${name}=${value}; Path=/; Max-Age=31536000; SameSite=Lax`;
}

let toastTimer = 0;

/** @param {string} text */
function toast(text) {
  const [box] = all("#toast");
  box.textContent = text;
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => box.replaceChildren(), TOAST_MILLIS);
}

/**
 * @param {string} html
 * @returns {Document}
 */
function parse(html) {
  return new DOMParser().parseFromString(html, "text/html");
}

// Live regions. An element with an id and data-live="SECONDS" is taken from the page's URL again.

let latestRefresh = 0;

/**
 * Replaces a region, and keeps the focus, the scrolling and which details are open.
 * @param {HTMLElement} old
 * @param {HTMLElement} fresh
 */
function replace(old, fresh) {
  /** @param {HTMLElement} details */
  const nameOf = (details) => details.dataset.name ?? details.querySelector("summary")?.textContent;
  const wasOpen = new Map(all("details", old).map((it) => [nameOf(it), it.hasAttribute("open")]));
  for (const details of all("details", fresh)) {
    details.toggleAttribute("open", wasOpen.get(nameOf(details)) ?? details.hasAttribute("open"));
  }
  const place = all(FOCUSABLE, old).findIndex((it) => it === document.activeElement);
  const href = document.activeElement?.getAttribute("href");
  const scrolled = all(".table-wrap", old).map((it) => it.scrollLeft);
  old.replaceWith(fresh);
  all(".table-wrap", fresh).forEach((it, index) => (it.scrollLeft = scrolled[index] ?? 0));
  if (place >= 0) {
    const candidates = all(FOCUSABLE, fresh);
    const same = [candidates[place], ...candidates].find((it) => it?.getAttribute("href") === href);
    (same ?? candidates[place])?.focus({ preventScroll: true });
  }
  htmx.process(fresh);
}

/**
 * Whether replacing a region would take away what the visitor has selected or entered.
 * @param {HTMLElement} region
 */
function isInUse(region) {
  const selection = getSelection();
  return (
    (selection !== null && !selection.isCollapsed && selection.containsNode(region, true)) ||
    region.querySelector("dialog[open], .expanded, input:checked, :is(input, select, textarea):focus") !== null
  );
}

/** @param {string} reason empty if the page is current */
function showStale(reason) {
  const [banner] = all("#stale");
  const [detail] = all("span", banner);
  banner.hidden = reason === "";
  if (detail.textContent !== reason) {
    detail.textContent = reason;
  }
}

/** @param {boolean} isAskedFor by the visitor, so that it also replaces regions in use */
async function refresh(isAskedFor) {
  const number = ++latestRefresh;
  try {
    const answer = await fetch(location.href, {
      headers: { "Apogee-Refresh": "true" },
      signal: AbortSignal.timeout(REQUEST_MILLIS),
    });
    const page = parse(await answer.text());
    if (number !== latestRefresh) {
      return;
    }
    if (answer.redirected) {
      location.assign(answer.url); // to the sign-in, as the session has ended
    } else if (document.querySelector("[data-retry]")) {
      if (answer.ok) {
        location.reload();
      }
    } else if (answer.ok) {
      showStale("");
      for (const old of all("[data-live]")) {
        const fresh = page.getElementById(old.id);
        if (fresh && (isAskedFor || !isInUse(old))) {
          replace(old, fresh);
        }
      }
      document.dispatchEvent(new Event("refreshed"));
    } else {
      showStale(page.querySelector("#problem .detail")?.textContent ?? String(answer.status));
    }
  } catch {
    showStale(document.body.dataset.offline ?? "");
  }
}

async function keepFresh() {
  for (let idleSeconds = 1; ; idleSeconds++) {
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const periods = all("[data-live], [data-retry]").map((it) => Number(it.dataset.live ?? it.dataset.retry));
    if (!document.hidden && idleSeconds >= Math.min(...periods)) {
      await refresh(false);
      idleSeconds = 0;
    }
  }
}

// Forms

let typingTimer = 0;

/** @param {HTMLFormElement} form */
function applyFilter(form) {
  const url = new URL(location.pathname, location.href);
  for (const [name, value] of new FormData(form)) {
    if (typeof value === "string" && value !== "") {
      url.searchParams.append(name, value);
    }
  }
  history.replaceState(null, "", url);
  void refresh(true);
}

document.addEventListener("input", (event) => {
  const form = around(event, "form[data-filter]");
  if (form instanceof HTMLFormElement) {
    clearTimeout(typingTimer);
    typingTimer = setTimeout(() => applyFilter(form), TYPING_MILLIS);
  }
  const name = around(event, "[data-must-be]");
  if (name instanceof HTMLInputElement) {
    const label = name.closest("label")?.textContent ?? "";
    name.setCustomValidity(name.value === name.dataset.mustBe ? "" : label.trim());
  }
});

/**
 * Shows why a request of htmx failed, in its form if that has a place for it.
 * @param {Event} event
 * @param {string} text
 */
function showError(event, text) {
  const place = around(event, "form")?.querySelector(".form-error");
  if (place) {
    place.textContent = text;
  } else if (text !== "") {
    toast(text);
  }
}

document.addEventListener("htmx:beforeRequest", (event) => showError(event, ""));
document.addEventListener("htmx:responseError", (event) => {
  const { xhr } = /** @type {CustomEvent<{xhr: XMLHttpRequest}>} */ (event).detail;
  const isProblem = xhr.getResponseHeader("Content-Type") === "application/problem+json";
  showError(event, isProblem ? JSON.parse(xhr.responseText).detail : `${xhr.status} ${xhr.statusText}`);
});
for (const name of ["htmx:sendError", "htmx:timeout"]) {
  document.addEventListener(name, (event) => showError(event, document.body.dataset.offline ?? ""));
}

// Buttons

/** @param {string} id */
function openDialog(id) {
  const dialog = document.getElementById(id);
  if (dialog instanceof HTMLDialogElement) {
    dialog.showModal();
  }
}

function switchTheme() {
  const root = document.documentElement.dataset;
  const isDark = root.theme ? root.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  root.theme = isDark ? "light" : "dark";
  remember("theme", root.theme);
  document.dispatchEvent(new Event("themed"));
}

/** @param {HTMLElement} button */
async function copy(button) {
  try {
    await navigator.clipboard.writeText(button.dataset.copy ?? "");
    toast(document.body.dataset.copied ?? "");
  } catch {
    // Over plain HTTP only localhost has a clipboard; the visitor can copy the selection.
    getSelection()?.selectAllChildren(button.previousElementSibling ?? button);
  }
}

document.addEventListener("click", (event) => {
  const button = around(event, "button");
  if (button?.dataset.open) {
    openDialog(button.dataset.open);
  } else if (button?.dataset.close !== undefined) {
    button.closest("dialog")?.close();
  } else if (button?.dataset.copy) {
    void copy(button);
  } else if (button?.id === "theme") {
    switchTheme();
  }
});

// The keyboard

/** @param {number} step */
function moveRow(step) {
  const rows = all("main tbody tr").filter((row) => row.querySelector("a[href]"));
  const current = rows.findIndex((row) => row.contains(document.activeElement));
  const next = rows[current + step];
  if (next) {
    all("a[href]", next)[0].focus();
  }
}

let previousKey = "";

document.addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || around(event, "input, select, textarea, dialog")) {
    return;
  }
  if (previousKey === "g") {
    all("nav [data-key]").find((link) => link.dataset.key === event.key)?.click();
  } else if (event.key === "/") {
    event.preventDefault();
    all("#search")[0].focus();
  } else if (event.key === "?") {
    openDialog("keys");
  } else if (event.key === "j" || event.key === "k") {
    moveRow(event.key === "j" ? 1 : -1);
  }
  previousKey = event.key;
});

// The start

remember("zone", Intl.DateTimeFormat().resolvedOptions().timeZone);
const here = new URL(location.href);
if (here.searchParams.has("done") && all("#toast").length > 0) {
  toast(all("#toast")[0].textContent ?? "");
  here.searchParams.delete("done");
  history.replaceState(null, "", here);
}
for (const current of all(":is(.sidebar nav, .tabs) [aria-current]")) {
  // In a narrow window these scroll sideways.
  const { left, width } = current.getBoundingClientRect();
  current.parentElement?.scrollBy(left + width / 2 - innerWidth / 2, 0);
}
void keepFresh();
