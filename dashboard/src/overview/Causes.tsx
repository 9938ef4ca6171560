import { Link } from "react-router";
import type { Schemas } from "../api/http";
import { RelativeTime } from "../ui/time";

interface Props {
  readonly causes: readonly Schemas["ProblemCause"][];
  /** The page on which they can be undone, if the user can open it. */
  readonly timeline: string | undefined;
}

/** Lists what may have caused a problem, the likeliest first, with who and when. */
export function Causes({ causes, timeline }: Props) {
  return (
    <div className="overview-causes">
      <p className="muster-subtle">Possible {causes.length === 1 ? "cause" : "causes"}:</p>
      {causes.map(({ at, actor, summary, undo }, index) => (
        <p key={index}>
          {summary}
          {actor !== undefined && (
            <>
              , by <strong>{actor}</strong>
            </>
          )}
          , <RelativeTime at={at} />.{" "}
          {undo !== undefined && timeline !== undefined && (
            <Link to={timeline} title={undo}>
              Undo in the timeline
            </Link>
          )}
        </p>
      ))}
    </div>
  );
}
