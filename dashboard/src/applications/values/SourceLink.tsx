import { Link } from "react-router";
import { itemAddress } from "../../ui/addresses";

/** Links to the item that defines a value, showing the line if it is known. */
export function SourceLink({
  namespace,
  item,
  line,
}: {
  namespace: string;
  item: string;
  line?: number | undefined;
}) {
  const text = line === undefined ? item : `${item}:${line}`;
  return (
    <Link to={itemAddress(namespace, item, line)} title={text}>
      {text}
    </Link>
  );
}
