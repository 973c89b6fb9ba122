/** Finds what a user cannot see without scrolling sideways. */
import type { Page } from "@playwright/test";

/** Runs in the browser. It is a string, because this package is compiled without the DOM's types. */
const findClipped = `(() => {
  const found = [];
  const extra = document.documentElement.scrollWidth - document.documentElement.clientWidth;
  if (extra > 0) found.push("The page is " + extra + " px wider than the screen");
  const walker = document.createTreeWalker(document.querySelector("main") ?? document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (walker.nextNode()) {
    const { parentElement: parent, data } = walker.currentNode;
    // Source code keeps its lines, and scrolls.
    if (data.trim() === "" || !parent.checkVisibility() || parent.closest(".sr-only, .cm-editor, pre")) continue;
    range.selectNodeContents(walker.currentNode);
    const text = range.getBoundingClientRect();
    if (text.width === 0) continue;
    for (let box = parent; box; box = box.parentElement) {
      const style = getComputedStyle(box);
      // Outside a table, an ellipsis marks text that was shortened on purpose.
      if (style.textOverflow === "ellipsis" && !box.closest("table")) break;
      if (style.overflowX === "visible" && !box.matches("html, td, th")) continue;
      const { left, right } = box.getBoundingClientRect();
      if (text.left >= left - 1 && text.right <= right + 1) continue;
      found.push(JSON.stringify(data.trim().slice(0, 40)) + " is cut off by <" + box.localName + ">");
      break;
    }
  }
  return found;
})()`;

/** Describes the page's horizontal overflow, and each text that reaches out of its table cell, its scrolling box or the screen. */
export function clippedContent(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(findClipped);
}
