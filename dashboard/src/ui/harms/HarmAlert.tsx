import { Alert, Button, Checkbox } from "@patternfly/react-core";
import { useId, type ReactNode } from "react";
import type { Harm } from "../../api/harms";
import { formatNumber } from "../numbers";
import { reveal } from "../reveal";
import { ServerText } from "../ServerText";
import { effectOf } from "./effects";
import "./harms.css";
import type { CheckedWrite } from "./useCheckedWrite";

const TITLE = "This change would do harm";
const NAMES_SHOWN_MAX = 20;

/** A sentence of the server that names a parameter and an option, as in `shared=false (--no-shared)`. */
const PARAMETER_ADVICE = / To [^.]* [a-z]+=[a-z]+ \(--[a-z-]+\)\./;

/** Shows the server's verdict on a write, with a checkbox that allows each harm. */
export function HarmAlert({
  check,
  remedies = {},
  children,
}: {
  check: CheckedWrite;
  /** Ways to avoid a harm, by its name. */
  remedies?: Readonly<Record<string, ReactNode>>;
  /** Shown below the harms. */
  children?: ReactNode;
}) {
  const id = useId();
  const { verdict } = check;
  if (verdict === undefined) return null;
  const checkbox = (harm: string, text: string) => (
    <Checkbox
      id={`${id}-${harm}`}
      label={
        <>
          Allow <code>{harm}</code>: {text}
        </>
      }
      isChecked={check.ticked.includes(harm)}
      isDisabled={check.isPending}
      onChange={(_, isTicked) => check.tick(harm, isTicked)}
    />
  );
  return (
    <section ref={reveal} aria-label="Harms" aria-live="polite">
      <Alert
        isInline
        component="p"
        variant="danger"
        title={verdict.harms.length > 0 ? TITLE : "This change is not checked"}
      >
        <ul className="harms">
          {verdict.incomplete !== undefined && (
            <li>
              <p>
                <ServerText text={verdict.incomplete} />
              </p>
              <Button
                variant="link"
                isInline
                isDisabled={check.isPending}
                onClick={check.checkAgain}
              >
                Try again
              </Button>
              {checkbox("break", "go on without knowing whether it breaks an application")}
            </li>
          )}
          {verdict.harms.map((harm) => (
            <li key={harm.harm}>
              <Description harm={harm} />
              {remedies[harm.harm]}
              {checkbox(harm.harm, `the change may ${effectOf(harm.harm)}`)}
            </li>
          ))}
        </ul>
        {children}
      </Alert>
    </section>
  );
}

/** Shows the harms that a change would do, without a way to allow them. */
export function HarmNotice({ harms = [] }: { harms: readonly Harm[] | undefined }) {
  if (harms.length === 0) return null;
  return (
    <Alert isInline component="p" variant="danger" title={TITLE}>
      <ul className="harms">
        {harms.map((harm) => (
          <li key={harm.harm}>
            <Description harm={harm} />
          </li>
        ))}
      </ul>
    </Alert>
  );
}

/** Omits the advice for other clients, because a dialog has its own controls in `remedies`. */
function Description({ harm: { detail, items, applications } }: { harm: Harm }) {
  return (
    <>
      <p>
        <ServerText text={detail.replace(PARAMETER_ADVICE, "")} />
      </p>
      <Names term="Items" names={items} />
      <Names term="Applications" names={applications} />
    </>
  );
}

function Names({ term, names }: { term: string; names: readonly string[] }) {
  if (names.length === 0) return null;
  const more = names.length - NAMES_SHOWN_MAX;
  return (
    <p>
      <b>{term}:</b> {names.slice(0, NAMES_SHOWN_MAX).join(", ")}
      {more > 0 && ` and ${formatNumber(more)} more`}
    </p>
  );
}
