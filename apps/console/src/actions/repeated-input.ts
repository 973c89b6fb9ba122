/**
 * One gesture has one effect. The second click of a double click, and a key that is held down, would otherwise repeat a command, or
 * confirm or close the dialog that the first one has opened.
 */

const commands = "button, a, [role=menuitem]";
const multilineText = "textarea, [contenteditable]";

const isIn = ({ target }: Event, selector: string): boolean =>
  target instanceof Element && target.closest(selector) !== null;

function ignore(event: Event): void {
  event.preventDefault();
  event.stopImmediatePropagation();
}

/** Returns a function that removes the listeners. */
export function ignoreRepeatedInput(): () => void {
  const listeners = new AbortController();
  const options = { capture: true, signal: listeners.signal };
  let firstTarget: EventTarget | null = null;
  let isRepeat = false;
  const onPress = (event: MouseEvent): void => {
    if (event.detail <= 1) firstTarget = event.target;
    // A double click still selects a word, and toggles a checkbox twice.
    isRepeat =
      event.detail > 1 &&
      !isIn(event, multilineText) &&
      (event.target !== firstTarget || isIn(event, commands));
    if (isRepeat) ignore(event);
  };
  const onClick = (event: MouseEvent): void => {
    if (isRepeat && event.detail > 1) ignore(event);
  };
  const onKey = (event: KeyboardEvent): void => {
    const activates =
      event.key === "Enter" ? !isIn(event, multilineText) : event.key === " " && isIn(event, commands);
    if (event.repeat && activates) ignore(event);
  };
  addEventListener("mousedown", onPress, options);
  addEventListener("click", onClick, options);
  addEventListener("keydown", onKey, options);
  return () => listeners.abort();
}
