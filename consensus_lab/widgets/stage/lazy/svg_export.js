/* Exports the stage as a standalone SVG by inlining computed styles. */

import { attrs, s } from "../../shared/dom.js";
import { isPresent } from "../../shared/values.js";

/* Node names may contain control characters and lone surrogates, which XML forbids. */
const INVALID_XML_CHARS = /[\0-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]|\p{Surrogate}/gu;

const INHERITED = [
  "fill",
  "stroke",
  "stroke-width",
  "stroke-opacity",
  "stroke-dasharray",
  "stroke-dashoffset",
  "stroke-linecap",
  "stroke-linejoin",
  "font-size",
  "font-weight",
  "font-family",
  "text-anchor",
  "paint-order",
  "visibility",
  "stop-color",
];
/**
 * @param {Element} source
 * @param {CSSStyleDeclaration} [parentStyle]
 * @returns {Element | null}
 */
function inlineStyles(source, parentStyle) {
  const style = getComputedStyle(source);
  if (style.display === "none" || /\b(hit|grab|touch)\b/.test(source.getAttribute("class") ?? ""))
    return null;
  const copy = /** @type {Element} */ (source.cloneNode(false));
  for (const { name } of [...copy.attributes])
    if (/^(class|role|tabindex|style|display)$|^(aria|data)-/.test(name))
      copy.removeAttribute(name);
  for (const name of INHERITED) {
    const value = style.getPropertyValue(name);
    if (value && value !== parentStyle?.getPropertyValue(name))
      copy.setAttribute(name, value.replace(/url\("[^"]*#([^"]*)"/, "url(#$1"));
  }
  if (style.opacity !== "1") copy.setAttribute("opacity", style.opacity);
  copy.append(
    ...[...source.childNodes]
      .map((child) => (child instanceof Element ? inlineStyles(child, style) : child.cloneNode()))
      .filter(isPresent),
  );
  return copy;
}

/**
 * Stack the pictures vertically on a `fill` background and return the SVG source.
 *
 * @param {{ title: string, fill: string }} options
 * @param {...SVGSVGElement} pictures
 */
export function serializeSvg({ title, fill }, ...pictures) {
  const sizes = pictures.map((svg) => svg.viewBox.baseVal);
  const width = Math.max(...sizes.map((size) => size.width));
  let height = 0;
  const copies = pictures.map((svg, i) => {
    const copy = inlineStyles(svg);
    copy?.setAttribute("x", `${(width - sizes[i].width) / 2}`);
    copy?.setAttribute("y", `${height}`);
    copy?.setAttribute("width", `${sizes[i].width}`);
    height += sizes[i].height;
    return copy;
  });
  const page = s(
    "svg",
    attrs({ width, height, viewBox: `0 0 ${width} ${height}` }),
    s("title", title),
    s("rect", attrs({ width, height, fill })),
    copies,
  );
  return new XMLSerializer().serializeToString(page).replace(INVALID_XML_CHARS, "\ufffd");
}
