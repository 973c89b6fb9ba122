/** The checkboxes that choose the clusters and pairs of a job. */

export function Targets({
  choices,
  targets,
  onChange,
}: {
  choices: readonly string[];
  targets: string[];
  onChange: (change: { targets: string[] }) => void;
}) {
  const toggle = (name: string) => choices.filter((each) => targets.includes(each) !== (each === name));
  return (
    <fieldset>
      <legend className="mb-1 text-dense font-medium">Clusters and pairs</legend>
      <div className="flex max-h-40 flex-wrap gap-x-5 gap-y-1 overflow-y-auto p-0.5">
        {choices.map((name) => (
          <label key={name} className="flex items-center gap-2 wrap-anywhere">
            <input
              type="checkbox"
              checked={targets.includes(name)}
              onChange={() => onChange({ targets: toggle(name) })}
            />
            {name}
          </label>
        ))}
      </div>
    </fieldset>
  );
}
