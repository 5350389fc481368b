/* What the server does for the list of runs, where there is none: filters, sorts and compares. */
(() => {
"use strict";
const query = document.getElementById("query"), choice = document.getElementById("choice");
if (!query) return;
const table = choice.querySelector("table"), body = table.tBodies[0], rows = [...body.rows];
const measures = table.dataset.names.split(";").map(n => n.split("|"));
const values = r => r.dataset.values.split("|"), day = r => r.querySelector("th").textContent.trim().slice(0, 10);
// A reading ranks above all others unless it begins with its number.
const number = t => t == "" ? NaN : isNaN(parseFloat(t)) ? Infinity : parseFloat(t);
// As package amount formats the numbers of the server's pages.
const amount = (unit, v) => {
  if (isNaN(v)) return "-";
  const size = Math.abs(v), fixed = (x, least, most) => x.toLocaleString("en", {minimumFractionDigits: least, maximumFractionDigits: most});
  const three = x => { const n = Math.abs(x) >= 99.95 ? 0 : Math.abs(x) >= 9.995 ? 1 : 2; return fixed(x, n, n); };
  if (unit == "ms") return size >= 999.5 ? three(v / 1e3) + " s" : size >= .0995 ? three(v) + " ms" : size >= .0005 ? fixed(v * 1e3, 0, 0) + " µs" : "0 ms";
  if (unit == "%") return fixed(v > 0 && v < .05 ? .1 : v >= 99.95 && v < 100 ? 99.9 : v, 0, 1) + " %";
  if (unit == "MB") return size >= 999.5 ? fixed(v / 1e3, 0, 1) + " GB" : size >= .9995 ? fixed(v, 0, 1) + " MB" : fixed(v * 1e3, 0, 1) + " kB";
  return (size >= 99.95 ? fixed(v, 0, 0) : v.toLocaleString("en", {maximumSignificantDigits: 3})) + unit;
};
const reading = (unit, t) => t.replace(/-?\d[\d.e+-]*/, v => amount(unit, +v)) || "-";
const difference = (unit, d) => Math.abs(d) == Infinity ? (d > 0 ? "+inf" : "-inf") : d > 0 ? "+" + amount(unit, d) : d < 0 ? "-" + amount(unit, -d) : amount(unit, d);
const words = (form, name) => form.elements[name].value.split(/[ ,]+/).filter(w => w);

query.addEventListener("submit", e => {
  e.preventDefault();
  const f = query.elements, has = (r, w) => r.dataset.text.split(/[ ,]/).some(t => t == w || t.startsWith(w + "@") || t.startsWith(w + "="));
  const wanted = rows.filter(r => [...words(query, "word"), ...words(query, "flag")].every(w => has(r, w)) &&
    (!f.verdict.value || r.querySelector(".tag").textContent == f.verdict.value) &&
    (!f.since.value || day(r) >= f.since.value) && (!f.until.value || day(r) <= f.until.value));
  const chosen = f.sort.selectedOptions[0].textContent.replace(", worst first", ""), i = measures.findIndex(m => m[0] == chosen);
  const worst = r => { const v = number(values(r)[i]); return isNaN(v) ? -Infinity : measures[i][2] ? -v : v; };
  const order = ["invalid", "failed", "inconclusive", "unknown", "valid"], verdict = r => order.indexOf(r.querySelector(".tag").textContent);
  if (i >= 0) wanted.sort((a, b) => worst(b) - worst(a) || 0);
  else if (f.sort.value == "verdict") wanted.sort((a, b) => verdict(a) - verdict(b));
  body.replaceChildren(...wanted);
  document.getElementById("found").textContent = wanted.length;
});

choice.addEventListener("submit", e => {
  e.preventDefault();
  const two = rows.filter(r => r.querySelector("input").checked).reverse() /* the older one is the base */, to = document.getElementById("compared");
  const add = (into, name, text, more) => { const n = Object.assign(document.createElement(name), more); n.textContent = text ?? ""; into.append(n); return n; };
  to.replaceChildren();
  add(to, "h2", "Compare");
  if (two.length != 2) { add(to, "p", "Choose two runs to compare them.", {className: "error"}); return; }
  two.forEach((r, i) => add(to, "p", `${"AB"[i]}: ${r.dataset.text}, ${r.querySelector("th").textContent.trim()}`));
  const t = add(to, "table"), [a, b] = two.map(values), head = add(add(t, "thead"), "tr"), rest = add(t, "tbody");
  t.setAttribute("aria-label", "Measures of both");
  for (const h of ["measure", "A", "B", "B − A"]) add(head, "th", h, {scope: "col"});
  const change = i => { const x = number(a[i]), y = number(b[i]); return 1 - Math.min(x, y) / Math.max(x, y) || 0; };
  [...measures.entries()].sort(([i], [k]) => change(k) - change(i)).forEach(([i, [name, unit]]) => {
    if (!a[i] && !b[i]) return;
    const row = add(rest, "tr"), x = number(a[i]), y = number(b[i]);
    add(row, "th", name, {scope: "row"});
    for (const text of [reading(unit, a[i]), reading(unit, b[i]), difference(unit, y - x)]) add(row, "td", text);
  });
  add(to, "p", "One run of each is one sample of each: repeat both before concluding anything from a difference.", {className: "cap"});
  to.scrollIntoView();
});
})();
