/** A ref for the first element of a job's plan, because the button that had the focus is gone. */
export const focusOnce = (element: HTMLElement | null): void => element?.focus();
