/**
 * The environment of every program whose output Bulkhead reads, so that it answers in English and with plain numbers and dates. Python's
 * programs, such as ufw, follow LANGUAGE even under LC_ALL=C.
 */
export const fixedLanguage = { LC_ALL: "C", LANGUAGE: "C" } as const;
