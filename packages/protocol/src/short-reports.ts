/**
 * A host's report has up to 12 kB, and at rest only a few of its figures change. If the controller's welcome allows it, the agent sends
 * those alone: `{"type":"figures","at":1700000000000,"changed":"17=4 23=0.5"}`. Each is named by its position among the figures of the last
 * whole report on this link, so the controller needs only the newest short one.
 */
import { figures, statusPulse, statusWords } from "./status-pulse.ts";

/** The agent's end; one for each link. */
export class ReportShortener {
  #whole: { standing: string; words: string; figures: string[] } | null = null;

  /** Any other frame stays as it is. */
  shorten(text: string): string {
    const pulse = statusPulse(text);
    if (!pulse) {
      if (isStatus(text)) this.#whole = null;
      return text;
    }
    const now = { standing: pulse.standing, words: statusWords(text), figures: text.match(figures) ?? [] };
    const whole = this.#whole;
    if (whole?.standing !== now.standing || whole.words !== now.words) {
      this.#whole = now;
      return text;
    }
    const changed: string[] = [];
    now.figures.forEach((figure, position) => {
      if (figure !== whole.figures[position]) changed.push(`${position}=${figure}`);
    });
    return `{"type":"figures","at":${pulse.sentAt},"changed":"${changed.join(" ")}"}`;
  }
}

export const isStatus = (text: string): boolean => text.startsWith('{"type":"status"');

const short = /^\{"type":"figures","at":(\d{1,15}),"changed":"([\d.= ]*)"\}$/;

/** Null = another frame. */
export function readShortReport(text: string): { sentAt: number; changed: string } | null {
  const found = short.exec(text);
  return found && { sentAt: Number(found[1]), changed: found[2] ?? "" };
}

/** The report that a short one stands for. It is still to be checked, like any other. */
export function expandReport(whole: string, changed: string): string {
  const given = new Map(
    Array.from(changed.matchAll(/(?:^| )(\d+)=([\d.]+)/g), ([, position, figure]) => [
      Number(position),
      figure,
    ]),
  );
  let position = 0;
  return whole.replace(figures, (figure) => given.get(position++) ?? figure);
}
