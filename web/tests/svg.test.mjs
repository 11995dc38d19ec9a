import assert from "node:assert/strict";
import test from "node:test";
import { attrs, circle, g, path, svg, updateAttribute } from "../lab/views/svg.ts";

globalThis.Node = class {
  attributes = {};
  children = [];
  setAttribute(name, value) {
    this.attributes[name] = String(value);
  }
  append(child) {
    this.children.push(child);
  }
};
globalThis.document = { createElementNS: () => new Node() };

const FACTORIES = [(...children) => svg("text", ...children), g];

test("an element gets its classes, attributes and children", () => {
  const child = g();
  const attributes = attrs({ id: "x", x: 0, title: null, transform: false });
  const element = svg("text.one.two", attributes, "text", null, false, [0, [child]]);
  assert.deepEqual(element.attributes, { class: "one two", id: "x", x: "0" });
  assert.deepEqual(element.children, ["text", "0", child]);
});

test("data never becomes attributes", () => {
  const texts = [
    '{"style": "position: fixed"}',
    '[{"href": "javascript:alert(1)"}]',
    '{"constructor": {"name": "Attributes"}, "__proto__": {}, "values": {"id": "x"}}',
    JSON.stringify(attrs({ id: "x" })),
  ];
  for (const create of FACTORIES)
    for (const text of texts) {
      assert.throws(() => create(JSON.parse(text)), /must be text or a node/, text);
      assert.throws(() => create(attrs({}), JSON.parse(text)), /must be text or a node/, text);
    }
});

test("event handler attributes are rejected", () => {
  for (const name of ["onfocus", "ONLOAD"]) {
    const attributes = { [name]: "alert(1)" };
    for (const create of FACTORIES)
      assert.throws(() => create(attrs(attributes)), /event handlers/);
    assert.throws(() => path("", "M0 0", attributes), /event handlers/);
    assert.throws(() => circle("dot", 1, attributes), /event handlers/);
    assert.throws(() => updateAttribute(g(), name, "alert(1)"), /event handlers/);
  }
});
