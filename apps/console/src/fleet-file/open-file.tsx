/** Loads a local file into the editor, decoding it the same way as the CLI. */
import { decodeFleetFile, errorText, fleetFileBytesMax } from "@bulkhead/core/fleet";
import { Button } from "@bulkhead/ui/button.tsx";
import { useRef } from "react";

export interface OpenFileProps {
  onOpen: (yaml: string) => void;
  /** Called with an error message if the file cannot be read. */
  onFault: (why: string) => void;
}

export function OpenFile({ onOpen, onFault }: OpenFileProps) {
  const input = useRef<HTMLInputElement>(null);
  const read = async (file: File) => {
    const bytes = new Uint8Array(await file.slice(0, fleetFileBytesMax + 1).arrayBuffer());
    return decodeFleetFile(bytes, file.name);
  };
  return (
    <>
      <input
        ref={input}
        type="file"
        accept=".yaml,.yml,.json,.txt,text/*"
        aria-label="Fleet file to open"
        className="hidden"
        onChange={(event) => {
          const [file] = event.target.files ?? [];
          if (file) read(file).then(onOpen, (error: unknown) => onFault(errorText(error)));
          event.target.value = "";
        }}
      />
      <Button variant="quiet" size="sm" onClick={() => input.current?.click()}>
        Open file
      </Button>
    </>
  );
}
