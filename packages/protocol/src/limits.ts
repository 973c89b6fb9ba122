/** Sizes that no honest message reaches. What exceeds them is refused before it is parsed, or by its schema. */

/** One frame of the link, in UTF-8 bytes; the socket enforces the same number. */
export const frameBytesMax = 1024 * 1024;

/** One enrolment request or response, in UTF-8 bytes. */
export const enrolBytesMax = 64 * 1024;

/** The length of one command argument. An agent drops its link at a longer one. */
export const argumentLengthMax = 256_000;
