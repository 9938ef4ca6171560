import { Label } from "@patternfly/react-core";
import { Link } from "react-router";
import type { Schemas } from "../api/http";
import { instanceAddress, itemAddress } from "../ui/addresses";
import { formatCount } from "../ui/numbers";

function Excerpt({ before, match, after }: Schemas["Excerpt"]) {
  return (
    <>
      {before}
      {match !== "" && <mark className="muster-mark">{match}</mark>}
      {after}
    </>
  );
}

/** The matching lines of one item. Each links to its line in the editor. */
export function ItemMatches({ match }: { match: Schemas["ItemMatch"] }) {
  const { namespace, item, name, lines, moreLines } = match;
  return (
    <div className="search-group">
      <h2>
        <Label isCompact>{namespace}</Label>{" "}
        <Link to={itemAddress(namespace, item)}>{name ? <Excerpt {...name} /> : item}</Link>
      </h2>
      {lines.map(({ line, text, key }) => (
        <Link key={line} className="search-line" to={itemAddress(namespace, item, line)}>
          <span className="search-number">{line}</span>{" "}
          <span className="muster-mono">
            <Excerpt {...text} />
          </span>{" "}
          {key && (
            <span className="muster-mono muster-subtle">
              <Excerpt {...key} />
            </span>
          )}
        </Link>
      ))}
      {moreLines > 0 && (
        <p className="search-line muster-subtle">{formatCount(moreLines, "more line")}</p>
      )}
    </div>
  );
}

/** The instances whose address matches. Each links to its panel on the service's page. */
export function InstanceMatches({ matches }: { matches: readonly Schemas["InstanceMatch"][] }) {
  return (
    <div className="search-group">
      <h2>Instances</h2>
      {matches.map(({ namespace, service, id, address }) => (
        <Link
          key={`${namespace}/${service}/${id}`}
          className="search-line"
          to={instanceAddress(namespace, service, id)}
        >
          <span className="muster-mono">
            <Excerpt {...address} />
          </span>{" "}
          <span className="muster-subtle">
            {namespace} · {service} · {id}
          </span>
        </Link>
      ))}
    </div>
  );
}
