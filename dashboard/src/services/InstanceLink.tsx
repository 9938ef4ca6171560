import { Link, useSearchParams } from "react-router";

/** Opens an instance in the side panel, preserving the list's filters. */
export function InstanceLink({ id, isSelected }: { id: string; isSelected: boolean }) {
  const [parameters] = useSearchParams();
  const next = new URLSearchParams(parameters);
  next.set("instance", id);
  return (
    <Link to={{ search: next.toString() }} title={id} aria-current={isSelected || undefined}>
      {id}
    </Link>
  );
}
