/** One of the roles, with what each is for. */
import { type RoleId, roleIds, roles } from "@bulkhead/core/people";
import { SelectField } from "@bulkhead/ui/field.tsx";

interface RoleFieldProps {
  value: RoleId;
  onChange: (role: RoleId) => void;
  /** Whose role it is, where a table says so already; absent = the label is shown. */
  of?: string;
  disabled?: boolean;
}

export function RoleField({ value, onChange, of, disabled = false }: RoleFieldProps) {
  return (
    <SelectField
      label={of === undefined ? "Role" : ""}
      aria-label={of === undefined ? undefined : `Role of ${of}`}
      className={of === undefined ? "h-9" : "gap-0"}
      value={value}
      disabled={disabled}
      onChange={(event) => onChange(roleIds.find((id) => id === event.target.value) ?? value)}
      title={roles[value].text}
    >
      {roleIds.map((id) => (
        <option key={id} value={id} title={roles[id].text}>
          {roles[id].title}
        </option>
      ))}
    </SelectField>
  );
}
