(() => {
const wrong = [], say = (e, what) => wrong.push(`${e.tagName.toLowerCase()}${e.id && "#" + e.id} "${(e.textContent || "").trim().slice(0, 40)}": ${what}`);
const all = s => [...document.querySelectorAll(s)], seen = e => e.getClientRects().length > 0;
const root = document.documentElement;

/* What a screen reader needs. */
if (!root.lang) wrong.push("the page has no language");
if (!document.title) wrong.push("the page has no title");
if (all("h1").length != 1 || all("main").length != 1) wrong.push("the page wants one h1 and one main");
const ids = all("[id]").map(e => e.id);
for (const id of new Set(ids)) if (ids.filter(o => o == id).length > 1) wrong.push("there are several #" + id);
for (const e of all("[aria-describedby], [aria-labelledby]"))
  for (const id of (e.getAttribute("aria-describedby") || e.getAttribute("aria-labelledby")).split(" ")) if (!document.getElementById(id)) say(e, "refers to no #" + id);
const name = e => e.getAttribute("aria-label") || e.textContent.trim() || e.getAttribute("title") || e.labels?.[0]?.textContent.trim() || "";
for (const e of all("a, button, input, select, summary, [role=button], [role=img], [role=group], [role=region], nav, table")) if (seen(e) && e.type != "hidden" && !name(e)) say(e, "has no name");
for (const e of all("input:not([type=hidden]):not([type=submit]), select")) if (!e.getAttribute("aria-label") && !e.labels.length) say(e, "has no label");
for (const e of all("img")) if (!e.hasAttribute("alt")) say(e, "has no alt");
for (const e of all("th")) if (!e.scope) say(e, "has no scope");
for (const e of all("table")) if (!e.getAttribute("aria-label") && !e.caption) say(e, "has no caption");
for (const e of all("[role=img] [role=button], [role=img] a, a a, button a")) say(e, "cannot be reached within an image or a button");
for (const e of all("a[href^='#']")) if (!document.getElementById(e.getAttribute("href").slice(1))) say(e, "leads nowhere");
let level = 0;
for (const h of all("h1, h2, h3, h4")) { const n = +h.tagName[1]; if (n > level + 1) say(h, "skips a level of headings"); level = n; }

/* Nothing is cut off at the side. */
if (root.scrollWidth > root.clientWidth) {
  wrong.push(`the page is ${root.scrollWidth} wide in a window of ${root.clientWidth}`);
  for (const e of all("main *")) if (seen(e) && e.getBoundingClientRect().right > root.clientWidth + 1 && !e.closest(".scroll, svg")) { say(e, "sticks out"); break; }
}

/* What is drawn only once it is scrolled to is blank in a picture of the whole page. */
for (const e of all("main *")) if (getComputedStyle(e).contentVisibility == "auto") { say(e, "is not always drawn"); break; }

/* Contrast, as WCAG 2 defines it. */
const parse = c => { const m = (c.match(/[\d.]+/g) || [0, 0, 0, 0]).map(Number); return m.length < 4 ? [...m, 1] : m; };
const over = (a, b) => a.slice(0, 3).map((v, i) => v * a[3] + b[i] * (1 - a[3])).concat(1);
const light = c => { const [r, g, b] = c.map(v => (v /= 255) <= .03928 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4); return .2126 * r + .7152 * g + .0722 * b; };
const contrast = (a, b) => { const [x, y] = [light(a), light(b)].sort((p, q) => q - p); return (x + .05) / (y + .05); };
const paper = e => { const c = e ? parse(getComputedStyle(e).backgroundColor) : [255, 255, 255, 1]; return c[3] == 1 || !e ? c : over(c, paper(e.parentElement)); };
const tell = (e, ink, on) => { const c = contrast(over(ink, on), on); if (c < 4.5) say(e, `has a contrast of ${c.toFixed(2)}: ${ink} on ${on.map(Math.round)}`); };
for (const e of all("main *:not(svg *)")) {
  if (!seen(e) || ![...e.childNodes].some(n => n.nodeType == 3 && n.data.trim())) continue;
  tell(e, parse(getComputedStyle(e).color), paper(e));
}
/* A text of a figure lies on whatever was painted below it. The browser finds that only within the window. */
const start = { left: scrollX, top: scrollY, behavior: "instant" };
for (const e of all("figure svg text")) {
  if (!seen(e) || !e.textContent.trim()) continue;
  const { top, bottom } = e.getBoundingClientRect();
  if (top < 0 || bottom > root.clientHeight) scrollBy({ top: top - root.clientHeight / 2, behavior: "instant" });
  const b = e.getBoundingClientRect(), x = b.x + b.width / 2, y = b.y + b.height / 2;
  let on = paper(e.closest("figure"));
  for (const s of document.elementsFromPoint(x, y).reverse()) {
    if (s == e) break;
    const style = getComputedStyle(s);
    if (s instanceof SVGGeometryElement && style.fill != "none") { const f = parse(style.fill); f[3] *= +style.fillOpacity; on = over(f, on); }
  }
  tell(e, parse(getComputedStyle(e).fill), on);
}
scrollTo(start);
return wrong;
})()
