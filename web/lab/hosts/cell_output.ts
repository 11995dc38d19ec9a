/* Finds the output that a view is in. Several outputs may show the same widget, each with its own run. */

/** Returns JupyterLab's model of an output, which `cell.outputs.get` returns too. */
export type FindOutput = () => object | undefined;

/** One of the widgets that JupyterLab's page is made of. An output area has the last two fields. */
interface LuminoWidget {
  parent: LuminoWidget | null;
  hasClass(name: string): boolean;
  widgets: LuminoWidget[];
  model: { get(index: number): object };
}

interface View {
  el: HTMLElement;
  luminoWidget?: LuminoWidget;
}

function findOutput(widget?: LuminoWidget | null): object | undefined {
  const area = widget?.parent;
  if (!area) return;
  if (!area.hasClass("jp-OutputArea")) return findOutput(area);
  return area.model.get(area.widgets.indexOf(widget));
}

/** Follow the view that is being rendered into `el`. `model` is the widget manager's own. */
export function trackOutput(model: { views?: Record<string, Promise<View>> }, el: HTMLElement) {
  let own: View | undefined;
  function remember(view: View) {
    if (view.el === el) own = view;
  }
  for (const view of Object.values(model.views ?? {})) view.then(remember, () => {});
  return () => findOutput(own?.luminoWidget);
}
