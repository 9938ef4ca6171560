import { Link, useSearchParams } from "react-router";

/** Opens an instance in the side panel, preserving the list's filters. */
export function InstanceLink({ id, chosen }: { id: string; chosen: boolean }) {
  const [parameters] = useSearchParams();
  const next = new URLSearchParams(parameters);
  next.set("instance", id);
  return (
    <Link to={{ search: next.toString() }} aria-current={chosen || undefined}>
      {id}
    </Link>
  );
}
