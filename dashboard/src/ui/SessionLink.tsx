import { Link } from "react-router";
import { useCan } from "../api/permissions";

/** A session's name or ID, linked to its page if the user may read sessions. */
export function SessionLink({ id, name }: { id: string; name?: string | undefined }) {
  const text = name || <span className="muster-mono">{id}</span>;
  return useCan("read", "/sessions") ? <Link to={`/sessions/${id}`}>{text}</Link> : text;
}
