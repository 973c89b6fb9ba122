/** A dropdown menu. */
import { Menu as Base } from "@base-ui/react/menu";
import { Ellipsis } from "lucide-react";
import type { ReactElement, ReactNode } from "react";
import { Button, type ButtonProps } from "./button.tsx";

const itemStyles =
  "flex w-full cursor-default items-center gap-2 rounded-sm px-2 py-1.5 text-dense outline-none select-none data-[disabled]:opacity-50 data-[highlighted]:bg-sunken [&_svg]:size-4 [&_svg]:shrink-0 [&_svg]:text-muted";

/** @param trigger The button that opens the menu. */
export function Menu({
  trigger,
  children,
  defaultOpen = false,
}: {
  trigger: ReactElement;
  children: ReactNode;
  defaultOpen?: boolean;
}) {
  return (
    <Base.Root defaultOpen={defaultOpen}>
      <Base.Trigger render={trigger} />
      <Base.Portal>
        <Base.Positioner align="end" sideOffset={6} className="z-50 outline-none">
          <Base.Popup className="max-h-(--available-height) min-w-44 overflow-y-auto rounded-md bg-surface p-1 shadow-(--shadow) outline-none transition-opacity duration-150 data-[ending-style]:opacity-0 data-[starting-style]:opacity-0">
            {children}
          </Base.Popup>
        </Base.Positioner>
      </Base.Portal>
    </Base.Root>
  );
}

/** A menu behind an ellipsis button. `label` is the button's accessible name. */
export function EllipsisMenu({ label, children, ...button }: ButtonProps & { label: string }) {
  const trigger = (
    <Button size="icon" aria-label={label} {...button}>
      <Ellipsis aria-hidden />
    </Button>
  );
  return <Menu trigger={trigger}>{children}</Menu>;
}

/** A single menu item. */
export function MenuItem({
  onSelect,
  children,
  disabled = false,
}: {
  onSelect: () => void;
  children: ReactNode;
  disabled?: boolean;
}) {
  return (
    <Base.Item className={itemStyles} onClick={onSelect} disabled={disabled}>
      {children}
    </Base.Item>
  );
}

/** A labeled group of related items. */
export function MenuGroup({ label, children }: { label: string; children: ReactNode }) {
  return (
    <Base.Group>
      <Base.GroupLabel className="px-2 pt-1.5 pb-1 text-[12px] text-muted">{label}</Base.GroupLabel>
      {children}
    </Base.Group>
  );
}

/** A menu's last group, for experts. `hint` says when to use it. */
export function AdvancedMenuGroup({ hint, children }: { hint: string; children: ReactNode }) {
  return (
    <>
      <MenuSeparator />
      <MenuGroup label="Advanced">
        <p className="max-w-72 px-2 pb-1 text-[12px] leading-4 text-muted">{hint}</p>
        {children}
      </MenuGroup>
    </>
  );
}

/** A radio group inside a menu. */
export function MenuRadioGroup<T extends string>(props: {
  value: T;
  onChange: (value: T) => void;
  label: string;
  options: readonly { value: T; label: string }[];
}) {
  return (
    <MenuGroup label={props.label}>
      <Base.RadioGroup value={props.value} onValueChange={(value: T) => props.onChange(value)}>
        {props.options.map((option) => (
          <Base.RadioItem key={option.value} value={option.value} className={itemStyles} closeOnClick>
            <span className="size-3.5 rounded-full border border-line-strong p-0.5">
              <Base.RadioItemIndicator className="block size-full rounded-full bg-ink" />
            </span>
            {option.label}
          </Base.RadioItem>
        ))}
      </Base.RadioGroup>
    </MenuGroup>
  );
}

/** A separator between groups of items. */
export function MenuSeparator() {
  return <Base.Separator className="-mx-1 my-1 h-px bg-line" />;
}
