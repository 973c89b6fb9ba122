/** Every release, oldest first. The tests upgrade from each one, and check that its public interface still works. */
export const releases: readonly { version: string; commit: string }[] = [
  { version: "0.1.0", commit: "e8d0f62" },
  { version: "0.2.0", commit: "a9e8127b" },
  { version: "0.3.0", commit: "12d7d249" },
  { version: "0.4.0", commit: "8d86d8a5" },
  { version: "0.5.0", commit: "a47b2e47" },
  { version: "0.6.0", commit: "9b5bbf75" },
];
