import {
  Button,
  Card,
  CardBody,
  CardHeader,
  CardTitle,
  ToggleGroup,
  ToggleGroupItem,
} from "@patternfly/react-core";
import DownloadIcon from "@patternfly/react-icons/dist/esm/icons/download-icon";
import { useState } from "react";
import { useCan } from "../api/permissions";
import { Loaded } from "../ui/Loaded";
import { formatBytes as size } from "../ui/numbers";
import { useUrlState } from "../ui/useUrlState";
import { dataAddress, isReserved, useNodeData, type NodeData, type NodeStat } from "./api";
import { formatsOf, formatData, textOf, type DataFormat } from "./content";
import { DataEditor } from "./DataEditor";
import { nameOf } from "./folders";

const NAMES: Readonly<Record<DataFormat, string>> = { json: "JSON", text: "Text", hex: "Hex" };

export function DataCard({ node }: { node: NodeStat }) {
  const data = useNodeData(node.path, node.modifiedRevision);
  const [requested, setFormat] = useUrlState("as");
  /** The data when editing began. */
  const [edited, setEdited] = useState<NodeData>();
  const formats = data.data ? formatsOf(data.data.bytes) : [];
  const format = formats.find((each) => each === requested) ?? formats[0];
  const canWrite = useCan("write", `/tree${node.path}`) && !isReserved(node.path);
  const editable = canWrite && data.data && textOf(data.data.bytes) !== undefined;
  return (
    <Card isCompact>
      <CardHeader
        actions={{
          hasNoOffset: true,
          actions: edited === undefined && (
            <>
              {node.bytes > 0 && formats.length > 1 && (
                <ToggleGroup isCompact aria-label="Display format">
                  {formats.map((each) => (
                    <ToggleGroupItem
                      key={each}
                      text={NAMES[each]}
                      buttonId={`as-${each}`}
                      isSelected={each === format}
                      onChange={() => setFormat(each === formats[0] ? "" : each)}
                    />
                  ))}
                </ToggleGroup>
              )}
              {node.bytes > 0 && (
                <Button
                  variant="plain"
                  size="sm"
                  component="a"
                  href={dataAddress(node.path)}
                  download={nameOf(node.path)}
                  icon={<DownloadIcon />}
                  aria-label="Download"
                />
              )}
              {editable && (
                <Button variant="secondary" size="sm" onClick={() => setEdited(data.data)}>
                  Edit
                </Button>
              )}
            </>
          ),
        }}
      >
        <CardTitle component="h2">
          Data <span className="muster-subtle tree-fact">{size(node.bytes)}</span>
        </CardTitle>
      </CardHeader>
      <CardBody>
        {edited !== undefined ? (
          <DataEditor
            path={node.path}
            before={edited}
            now={data.data ?? edited}
            onClose={() => setEdited(undefined)}
          />
        ) : (
          <Loaded query={data}>
            {({ bytes }) =>
              bytes.length === 0 || format === undefined ? (
                <span className="muster-subtle">No data.</span>
              ) : (
                <Content {...formatData(bytes, format)} />
              )
            }
          </Loaded>
        )}
      </CardBody>
    </Card>
  );
}

function Content({ text, cut }: { text: string; cut: boolean }) {
  return (
    <>
      <pre className="tree-content" tabIndex={0} aria-label="Data">
        {text}
      </pre>
      {cut && <p className="muster-subtle">Truncated. Download the node to see all of its data.</p>}
    </>
  );
}
