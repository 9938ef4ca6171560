import { Button, FormGroup, TextInput } from "@patternfly/react-core";
import type { Schemas } from "../../api/http";

/** A freeze window as the form edits it, in the browser's time zone. */
interface FreezeWindow {
  readonly from: string;
  readonly until: string;
  readonly reason: string;
}

const EMPTY_WINDOW: FreezeWindow = { from: "", until: "", reason: "" };
const MINUTE_MILLIS = 60_000;

function toLocalTime(time: string): string {
  const date = new Date(time);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * MINUTE_MILLIS);
  return local.toISOString().slice(0, "yyyy-mm-ddThh:mm:ss".length);
}

export function windowsOf(freezes: readonly Schemas["Freeze"][]): readonly FreezeWindow[] {
  return freezes.map(({ from, until, reason }) => ({
    from: toLocalTime(from),
    until: toLocalTime(until),
    reason,
  }));
}

export function isComplete({ from, until }: FreezeWindow): boolean {
  return from !== "" && until !== "";
}

export function freezesOf(windows: readonly FreezeWindow[]): Schemas["Freeze"][] {
  return windows.map(({ from, until, reason }) => ({
    from: new Date(from).toISOString(),
    until: new Date(until).toISOString(),
    reason,
  }));
}

/** Edits a namespace's freeze windows. */
export function Freezes({
  windows,
  onChange,
}: {
  windows: readonly FreezeWindow[];
  onChange: (windows: readonly FreezeWindow[]) => void;
}) {
  return (
    <FormGroup label="Freeze windows" role="group" fieldId="freezes">
      <div className="config-freezes">
        {windows.map((window, index) => {
          const field = (
            name: keyof FreezeWindow,
            label: string,
            type: "datetime-local" | "text",
          ) => (
            <TextInput
              aria-label={`${label} ${index + 1}`}
              placeholder={label}
              type={type}
              value={window[name]}
              onChange={(_, value) => onChange(windows.with(index, { ...window, [name]: value }))}
            />
          );
          return (
            <div key={index} className="config-freeze">
              {field("from", "From", "datetime-local")}
              {field("until", "Until", "datetime-local")}
              {field("reason", "Reason", "text")}
              <Button
                variant="link"
                isInline
                isDanger
                aria-label={`Remove freeze window ${index + 1}`}
                onClick={() => onChange(windows.filter((each) => each !== window))}
              >
                Remove
              </Button>
            </div>
          );
        })}
        <Button variant="link" isInline onClick={() => onChange([...windows, EMPTY_WINDOW])}>
          Add freeze window
        </Button>
      </div>
    </FormGroup>
  );
}
