import { useQuery, useQueryClient } from "@tanstack/react-query";
import { call, getAll, getBytes, type Schemas } from "../../api/http";
import { pathIn } from "../../api/namespaces";
import { itemPath, type ItemId } from "../../api/items";

export type SchemaSummary = Schemas["SchemaSummary"];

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
      const all = await getAll<SchemaSummary>(pathIn(namespace, "schemas"), "schemas", {
        signal,
        max: SCHEMAS_MAX,
      });
      return all.entries;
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
      const id = { namespace, name: schema.target };
      return new TextDecoder().decode((await getBytes(itemPath("schemas", id), { signal })).data);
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
      await call("PUT", itemPath("schemas", { namespace, name: target }), {
        ifRevision,
        query: { scope, existing },
        body: text,
        headers: { "Content-Type": "application/schema+json" },
      });
      await refetch();
    },
    remove: async (schema: SchemaSummary): Promise<void> => {
      await call("DELETE", itemPath("schemas", { namespace, name: schema.target }), {
        ifRevision: schema.revision,
      });
      await refetch();
    },
  };
}
