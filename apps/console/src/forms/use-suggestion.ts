/** Recommended values in the forms for new objects. */
import { useEffect, useRef } from "react";
import { useFormContext } from "react-hook-form";

/** Keeps a field at a value that follows from other fields, until the user chooses another. Null suggests nothing. */
export function useSuggestion(name: string, suggestion: string | boolean | null): void {
  const { getValues, setValue } = useFormContext();
  const suggested = useRef<unknown>(getValues(name));
  useEffect(() => {
    if (suggestion === null || getValues(name) !== suggested.current) return;
    suggested.current = suggestion;
    setValue(name, suggestion);
  }, [name, suggestion, getValues, setValue]);
}
