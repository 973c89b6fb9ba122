/** Finds text that is hard to read against its background. */
import type { Page } from "@playwright/test";

/** Runs in the browser, like `findClipped`. A canvas blends the layers, and converts any color to sRGB. */
const findFaint = `(() => {
  for (const animation of document.getAnimations()) if (animation instanceof CSSTransition) animation.finish();
  const canvas = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
  const luminanceOf = (colors) => {
    for (const color of ["white", ...colors]) {
      canvas.fillStyle = color;
      canvas.fillRect(0, 0, 1, 1);
    }
    const [red, green, blue] = [...canvas.getImageData(0, 0, 1, 1).data]
      .map((byte) => byte / 255)
      .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  };
  const found = new Set();
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const { parentElement: parent, data } = walker.currentNode;
    if (data.trim() === "" || !parent.checkVisibility()) continue;
    if (parent.closest(".sr-only, :disabled, [aria-disabled=true]")) continue;
    const layers = [];
    for (let box = parent; box; box = box.parentElement) layers.unshift(getComputedStyle(box).backgroundColor);
    const both = [layers, [...layers, getComputedStyle(parent).color]].map((colors) => luminanceOf(colors) + 0.05);
    const ratio = Math.max(...both) / Math.min(...both);
    if (ratio < 4.5) found.add(JSON.stringify(data.trim().slice(0, 40)) + " has a contrast of " + ratio.toFixed(2));
  }
  return [...found];
})()`;

/** Describes each text whose contrast is below the 4.5 of WCAG's level AA, which exempts disabled controls. */
export function faintText(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(findFaint);
}
