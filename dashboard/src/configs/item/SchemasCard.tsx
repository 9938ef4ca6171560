import { Button, Card, CardBody, CardHeader, CardTitle } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useState } from "react";
import { Loaded } from "../../ui/Loaded";
import { RelativeTime } from "../../ui/time";
import { useCanPublish } from "../permissions";
import type { ItemId } from "../../api/items";
import { SchemaDialog } from "./SchemaDialog";
import { scopeText, useSchemas, type SchemaSummary } from "./schemas";

/** The schemas that are enforced whenever the item is published. */
export function SchemasCard({ id }: { id: ItemId }) {
  const schemas = useSchemas(id);
  const canPublish = useCanPublish(id);
  const [open, setOpen] = useState<SchemaSummary | "new">();
  return (
    <Card isCompact className="item-schemas">
      <CardHeader
        actions={{
          actions: canPublish && (
            <Button variant="secondary" size="sm" onClick={() => setOpen("new")}>
              Add schema
            </Button>
          ),
        }}
      >
        <CardTitle>Schemas</CardTitle>
      </CardHeader>
      <CardBody>
        <Loaded query={schemas}>
          {(covering) =>
            covering.length === 0 ? (
              <p className="muster-subtle">
                No JSON Schema applies to this item. Only its syntax is validated.
              </p>
            ) : (
              <Table aria-label="Schemas" variant="compact">
                <Thead>
                  <Tr>
                    <Th>Applies to</Th>
                    <Th>Last modified</Th>
                    <Th screenReaderText="Actions" />
                  </Tr>
                </Thead>
                <Tbody>
                  {covering.map((schema) => (
                    <Tr key={schema.target}>
                      <Td dataLabel="Applies to">{scopeText(schema)}</Td>
                      <Td dataLabel="Last modified">
                        <RelativeTime at={schema.modified} />
                      </Td>
                      <Td isActionCell>
                        <Button
                          variant="link"
                          isInline
                          aria-label={`Open schema for ${schema.target}`}
                          onClick={() => setOpen(schema)}
                        >
                          Open
                        </Button>
                      </Td>
                    </Tr>
                  ))}
                </Tbody>
              </Table>
            )
          }
        </Loaded>
      </CardBody>
      {open !== undefined && (
        <SchemaDialog
          id={id}
          schema={open === "new" ? undefined : open}
          existingSchemas={schemas.data ?? []}
          onClose={() => setOpen(undefined)}
        />
      )}
    </Card>
  );
}
