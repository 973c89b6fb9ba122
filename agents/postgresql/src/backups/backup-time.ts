/** Reads the time that an admin's backup command prints. */

const iso8601 =
  /^(\d{4})-?(\d\d)-?(\d\d)(?:[T ](\d\d)(?::?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)?)? ?(?:(Z|UTC|GMT)|([+-]\d\d)(?::?(\d\d))?)?)?$/i;

/**
 * Epoch milliseconds, or NaN. Takes Unix seconds, and ISO 8601 in its extended or basic format. A time without a zone is local, and a
 * date alone is its start in UTC.
 */
export function readBackupTime(line: string): number {
  const [
    ,
    year,
    month,
    day,
    hour,
    minute = "00",
    second = "00",
    fraction = "0",
    utc,
    zone,
    zoneMinutes = "00",
  ] = iso8601.exec(line) ?? [];
  if (year === undefined) {
    if (/^\d{1,10}(\.\d+)?$/.test(line)) return Number(line) * 1000;
    // For example, a date and time with the name of a zone.
    return /^\d{4}-\d\d-\d\d/.test(line) ? Date.parse(line) : Number.NaN;
  }
  const date = `${year}-${month}-${day}`;
  const offset = utc ? "Z" : zone ? `${zone}:${zoneMinutes}` : "";
  return Date.parse(hour === undefined ? date : `${date}T${hour}:${minute}:${second}.${fraction}${offset}`);
}
