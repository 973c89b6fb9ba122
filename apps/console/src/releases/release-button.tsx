/** The button that starts a release of a front cluster. */
import { type WlbsCluster } from "@bulkhead/api/conditions";
import { type ReactNode, useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { replaceUrl, useSearchParams } from "../navigation.ts";
import { wlbsPath } from "../paths.ts";
import { ReleaseDialog } from "./release-dialog.tsx";

export function ReleaseButton({ cluster }: { cluster: WlbsCluster }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const isLinked = useSearchParams().has("release");
  const close = (): void => {
    setOpen(false);
    if (isLinked) replaceUrl(wlbsPath(cluster.name));
  };
  return (
    <>
      <ActionButton needs="release" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        Release
      </ActionButton>
      {isOpen || isLinked ? <ReleaseDialog cluster={cluster} onClose={close} /> : null}
    </>
  );
}
