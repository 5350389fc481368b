/* Lets readers work with the figures of a page: a cross-hair and values that all figures over time share, zooming by
   dragging, and series that can be hidden. Package canvas says what the data- attributes mean. Without it the page has
   all it had before. */
(() => {
"use strict";
const figures = [];
let view = null; /* from and to, in seconds; null for the whole run */
const round = x => Math.round(x * 100) / 100;

const make = (f, name, attributes, into) => {
  const e = document.createElementNS(f.svg.namespaceURI, name);
  for (const k in attributes) e.setAttribute(k, attributes[k]);
  (into || f.root).append(e);
  return e;
};
const shown = f => f.svg.getClientRects().length > 0;
const range = p => view || p.t;

/* What a series is at a time: windows, samples, or what is said of spans. Samples say nothing of the time before the
   first and after the last. */
function read(r, t) {
  if (!r.v) return (r.b || []).filter(s => s[0] <= t && t < s[1]).map(s => s[2]).join("; ");
  if (r.x && (t < r.x[0] || t > r.x.at(-1))) return "";
  let i = r.x ? r.x.findLastIndex(x => x <= t) : Math.floor((t - r.f0) / r.w + 1e-9);
  i = Math.max(0, Math.min(i, r.v.length - 1));
  return r.v[i] == null ? "" : amount(r.v[i], r.u);
}

/* A number as package amount has it. */
function amount(x, unit) {
  if (unit == "ms" && x >= 999.5) [x, unit] = [x / 1000, "s"];
  return x.toLocaleString("en", x >= 99.95 ? {maximumFractionDigits: 0} : {maximumSignificantDigits: 3}) + " " + unit;
}

function point(t) {
  for (const f of figures) {
    f.marks.forEach(m => m.remove());
    f.marks = [];
    f.tip.hidden = true;
    if (t == null || !f.time || !shown(f)) continue;
    let at = 0;
    const lines = [];
    for (const p of f.panels) {
      if (!p.t) continue;
      const [lo, hi] = range(p), [x0, y0, x1, y1] = p.d;
      at = x0 + (t - lo) / (hi - lo) * (x1 - x0);
      f.marks.push(make(f, "path", {class: "cross", d: `M${round(at)},${y0}V${y1}`}));
      for (const r of p.r || []) {
        const value = read(r, t);
        if (value) lines.push(r.n + ": " + value);
      }
    }
    const time = document.createElement("b");
    time.textContent = t.toFixed(2) + " s";
    f.tip.replaceChildren(time, ...lines.flatMap((l, i) => i ? [document.createElement("br"), l] : [l]));
    const left = at < f.w / 2;
    f.tip.style.left = left ? 100 * at / f.w + "%" : "";
    f.tip.style.right = left ? "" : 100 * (1 - at / f.w) + "%";
    f.tip.style.top = f.svg.clientHeight * (1 - f.panels[0].d[3] / f.h) + "px";
    f.tip.hidden = false;
  }
}

/* Moves everything over the time axis to where it is in the view. Marks keep their size. */
function redraw(f) {
  f.panels.forEach((p, i) => {
    if (!p.t) return;
    const [x0, y0, x1, y1] = p.d, [a, b] = p.t, [lo, hi] = range(p), k = (b - a) / (hi - lo);
    const X = x => round(x0 + (x - x0) * k + (a - lo) / (hi - lo) * (x1 - x0));
    const place = t => x0 + (t - lo) / (hi - lo) * (x1 - x0);
    const data = f.root.querySelector(`[data-d="${i}"]`);
    if (!data) return;
    for (const e of data.querySelectorAll("path")) {
      if (e.closest("[data-f]")) continue;
      const d = e.was ??= e.getAttribute("d");
      const map = (s, to) => s.replace(/([-\d.e]+),([-\d.e]+)/g, (_, x, y) => to(+x) + "," + y);
      e.setAttribute("d", !view ? d : !e.closest("[data-g]") ? map(d, X) : d.replace(/M[^M]+/g, s => {
        const xs = [...s.matchAll(/([-\d.e]+),/g)].map(m => +m[1]), mid = (Math.min(...xs) + Math.max(...xs)) / 2, by = X(mid) - mid;
        return map(s, x => round(x + by));
      }));
    }
    for (const e of data.querySelectorAll("text")) {
      if (e.closest("[data-f]")) continue;
      const x = e.was ??= +e.getAttribute("x"), half = (+e.getAttribute("textLength") || 4) / 2;
      e.setAttribute("x", view ? X(x + half) - half : x);
    }
    data.setAttribute("clip-path", view ? `url(#${f.clip(i)})` : "");
    axis(f, i, place);
    if (!i) labels(f, p, place);
  });
}

function axis(f, i, place) {
  const old = [...f.root.querySelectorAll(`[data-x="${i}"]`)], text = old.map(e => e.querySelector("text")).find(e => e);
  old.forEach(e => e.style.display = view ? "none" : "");
  f.root.querySelectorAll(`[data-tick="${i}"]`).forEach(e => e.remove());
  if (!view) return;
  const [lo, hi] = view, y = f.panels[i].d[1], rough = (hi - lo) / 5, power = 10 ** Math.floor(Math.log10(rough));
  const step = power * [1, 2, 5, 10].find(m => m * power >= rough);
  for (let n = Math.ceil(lo / step); n * step <= hi; n++) {
    const g = make(f, "g", {"data-tick": i}), x = round(place(n * step));
    make(f, "path", {d: `M${x},${y - 3}V${y}`, style: "stroke:var(--ink);stroke-width:.5"}, g);
    if (text) make(f, "text", {x, y: text.getAttribute("y"), transform: "scale(1, -1)", style: "font-size:8px;text-anchor:middle"}, g)
      .textContent = +(n * step).toFixed(6);
  }
}

/* Labels stand over the middle of what is visible of their span; one that would cover another goes. */
function labels(f, p, place) {
  const [x0, , x1] = p.d, [a, b] = p.t, [lo, hi] = range(p), taken = {};
  for (const g of f.root.querySelectorAll("[data-l]")) {
    const [from, to] = g.dataset.l.split(" ").map(Number), text = g.querySelector("text");
    g.style.display = view && (to < lo || from > hi) ? "none" : "";
    g.setAttribute("transform", "");
    if (text) text.style.display = "";
    if (!view || g.style.display) continue;
    let by = place(from) - (x0 + (from - a) / (b - a) * (x1 - x0));
    if (text) {
      const x = +text.getAttribute("x"), width = +text.getAttribute("textLength") || 4;
      if (from < to) by = Math.max(1, Math.min((place(Math.max(from, lo)) + place(Math.min(to, hi))) / 2 - width / 2, f.w - width - 1)) - x;
      const row = taken[text.getAttribute("y")] ??= [], left = x + by;
      if (left + width > f.w || row.some(([l, r]) => left < r + 3 && l < left + width + 3)) text.style.display = "none";
      else row.push([left, left + width]);
    }
    g.setAttribute("transform", `translate(${round(by)},0)`);
  }
}

const whole = document.createElement("button"), said = document.createElement("p");
function zoom(to) {
  view = to;
  figures.forEach(f => f.time && redraw(f));
  whole.hidden = !to;
  narrowLogs();
  point(null);
}

/* Shows only the log lines in the view. */
function narrowLogs() {
  const logs = document.getElementById("logs");
  if (!logs) return;
  for (const line of logs.querySelectorAll("[data-at]")) line.hidden = !!view && (+line.dataset.at < view[0] || +line.dataset.at > view[1]);
  const n = logs.querySelectorAll(".log > :not([hidden])").length;
  document.getElementById("log-range").textContent = view ? `Lines from ${view[0].toFixed(2)} to ${view[1].toFixed(2)} s: ${n}.` : "";
  logs.open ||= !!view;
}

function pointing(f) {
  const first = f.panels.find(p => p.t), [x0, , x1] = first.d;
  const time = e => {
    const box = f.svg.getBoundingClientRect(), [lo, hi] = range(first);
    return lo + Math.max(0, Math.min(((e.clientX - box.left) / box.width * f.w - x0) / (x1 - x0), 1)) * (hi - lo);
  };
  let from = null, pick = [], now = null;
  f.svg.addEventListener("pointerdown", e => { if (!e.button && !e.target.closest("[data-k][role]")) from = {t: time(e), x: e.clientX}; });
  f.svg.addEventListener("pointermove", e => {
    point(now = time(e));
    pick.forEach(r => r.remove());
    pick = [];
    if (!from || Math.abs(e.clientX - from.x) < 6) return;
    f.svg.setPointerCapture(e.pointerId);
    const [lo, hi] = range(first), x = t => x0 + (t - lo) / (hi - lo) * (x1 - x0), a = x(Math.min(from.t, now)), b = x(Math.max(from.t, now));
    pick = f.panels.filter(p => p.t).map(p => make(f, "rect", {class: "pick", x: a, y: p.d[1], width: b - a, height: p.d[3] - p.d[1]}));
  });
  const end = e => {
    pick.forEach(r => r.remove());
    const t = time(e), was = from;
    pick = [], from = null;
    if (was && e.type == "pointerup" && Math.abs(e.clientX - was.x) >= 6 && t != was.t) zoom([Math.min(t, was.t), Math.max(t, was.t)]);
  };
  f.svg.addEventListener("pointerup", end);
  f.svg.addEventListener("pointercancel", end);
  f.svg.addEventListener("pointerleave", () => point(now = null));
  f.svg.addEventListener("dblclick", () => zoom(null));
  f.svg.addEventListener("keydown", e => {
    const [lo, hi] = range(first), step = (hi - lo) / (e.shiftKey ? 10 : 100), t = now ?? (lo + hi) / 2;
    const to = {ArrowLeft: t - step, ArrowRight: t + step, Home: lo, End: hi}[e.key];
    if (to != null) {
      point(now = Math.max(lo, Math.min(to, hi)));
      said.textContent = [...f.tip.childNodes].map(n => n.textContent).join(" ");
    } else if (e.key == "+") zoom([Math.max(lo, t - (hi - lo) / 4), Math.min(hi, t + (hi - lo) / 4)]);
    else if (e.key == "-" || e.key == "Escape") zoom(null);
    else return;
    e.preventDefault();
  });
}

/* Entries of the legend hide and show their series, in the figure's version for narrow windows too. */
function legend(f) {
  for (const k of f.root.querySelectorAll("[data-k]")) {
    const name = k.dataset.k, of = s => [...f.box.querySelectorAll(s)];
    if (!of("[data-s]").some(s => s.dataset.s == name)) continue;
    for (const [a, v] of Object.entries({role: "button", tabindex: 0, "aria-pressed": true, "aria-label": "show " + name})) k.setAttribute(a, v);
    const toggle = () => {
      const on = k.getAttribute("aria-pressed") != "true";
      of("[data-k]").filter(o => o.dataset.k == name).forEach(o => o.setAttribute("aria-pressed", on));
      of("[data-s]").filter(s => s.dataset.s == name).forEach(s => s.style.display = on ? "" : "none");
    };
    k.addEventListener("click", toggle);
    k.addEventListener("keydown", e => { if (e.key == "Enter" || e.key == " ") { toggle(); e.preventDefault(); e.stopPropagation(); } });
  }
}

for (const svg of document.querySelectorAll("svg[data-live]")) {
  const [, , w, h] = svg.getAttribute("viewBox").split(" ").map(Number), box = svg.closest("figure");
  const f = {svg, w, h, box, root: svg.querySelector("g"), panels: JSON.parse(svg.dataset.live) || [], marks: [], tip: document.createElement("div")};
  f.time = f.panels.some(p => p.t);
  for (const p of f.panels) for (const r of p.r || []) r.f0 = r.f || 0;
  f.clip = i => {
    const id = `${box.id}-${svg.classList[0]}-${i}`, [x0, y0, x1, y1] = f.panels[i].d;
    if (!document.getElementById(id)) make(f, "rect", {x: x0, y: y0, width: x1 - x0, height: y1 - y0}, make(f, "clipPath", {id}));
    return id;
  };
  f.tip.className = "tip";
  f.tip.hidden = true;
  box.append(f.tip);
  figures.push(f);
  legend(f);
  if (f.time || f.root.querySelector("[data-k][role]")) svg.setAttribute("role", "group"); /* an image has no buttons */
  if (!f.time) continue;
  svg.setAttribute("tabindex", 0);
  pointing(f);
}
whole.textContent = "Show the whole run";
whole.className = "whole";
whole.hidden = true;
whole.addEventListener("click", () => zoom(null));
said.className = "said";
said.setAttribute("role", "status");
if (figures.some(f => f.time)) document.querySelector("main").append(whole, said);
figures.find(f => f.time)?.box.querySelector("figcaption")?.append(" Drag across the figure to zoom; double-click to zoom out.");

/* What scrolls sideways can be scrolled by keys. */
for (const s of document.querySelectorAll(".scroll")) if (s.scrollWidth > s.clientWidth) {
  s.tabIndex = 0;
  s.setAttribute("role", "region");
  s.setAttribute("aria-label", s.querySelector("caption, th")?.textContent || "table");
}
})();
