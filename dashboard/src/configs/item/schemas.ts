import { useQuery, useQueryClient } from "@tanstack/react-query";
import { call, getAll, getBytes, type Schemas } from "../../api/http";
import type { ItemId } from "../../api/items";

export type SchemaSummary = Schemas["SchemaSummary"];

const SCHEMA = "namespaces/{namespace}/schemas/{target}";
const SCHEMAS_MAX = 10_000;

export function covers(schema: SchemaSummary, name: string): boolean {
  return schema.scope === "prefix" ? name.startsWith(`${schema.target}/`) : name === schema.target;
}

/** Describes a schema's scope for an item's page. */
export function scopeText({ scope, target }: Pick<SchemaSummary, "scope" | "target">): string {
  return scope === "prefix" ? `all items in ${target}/` : "this item";
}

/** Lists the schemas that apply to an item. */
export function useSchemas({ namespace, name }: ItemId) {
  return useQuery({
    queryKey: ["configs", "schemas", namespace],
    queryFn: async ({ signal }) => {
      const options = { path: { namespace }, signal, max: SCHEMAS_MAX };
      return (await getAll("namespaces/{namespace}/schemas", "schemas", options)).entries;
    },
    select: (schemas) => schemas.filter((schema) => covers(schema, name)),
    meta: { watches: [`/muster/schemas/${namespace}`] },
  });
}

/** Fetches the text of a schema. */
export function useSchema(namespace: string, schema: SchemaSummary | undefined) {
  return useQuery({
    queryKey: ["configs", "schema", namespace, schema?.target, schema?.revision],
    queryFn: async ({ signal }) => {
      if (schema === undefined) return "";
      const path = { namespace, target: schema.target };
      return new TextDecoder().decode((await getBytes(SCHEMA, { path, signal })).data);
    },
    staleTime: Infinity,
  });
}

export function useSchemaWrites(namespace: string) {
  const client = useQueryClient();
  const refetch = () => client.invalidateQueries({ queryKey: ["configs", "schemas", namespace] });
  return {
    put: async (
      target: string,
      scope: string,
      text: string,
      ifRevision: number,
      existing: "check" | "allow",
    ): Promise<void> => {
      await call("PUT", SCHEMA, {
        path: { namespace, target },
        ifRevision,
        query: { existing },
        userQuery: { scope },
        body: new Blob([text]),
        headers: { "Content-Type": "application/schema+json" },
      });
      await refetch();
    },
    remove: async (schema: SchemaSummary): Promise<void> => {
      await call("DELETE", SCHEMA, {
        path: { namespace, target: schema.target },
        ifRevision: schema.revision,
      });
      await refetch();
    },
  };
}
