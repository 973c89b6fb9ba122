/** The tests upgrade from this release. Of the earlier ones, only the stored data must still open (`packages/testkit/fixtures`). */
export const latestRelease = { version: "0.6.0", commit: "9b5bbf75" };
