import { skipToken, useQuery } from "@tanstack/react-query";
import { checkedDryRun, transferIn } from "../../api/harms";
import { ApiProblem, call, formWith, type Schemas } from "../../api/http";
import { getRequest, type ProposedChange, type RequestedItem } from "../changeRequests";
import type { Choices, Operation, Outcome, Preview } from "../plan/api";
import { checksQueryOf, NO_CANARY, planOf, type CanaryTarget } from "../plan/canary";
import { AUTHOR } from "../stored";
import { showWarnings } from "../warnings";
import { decode, encode, NO_CONTENT } from "./content";
import { hasText, PENDING, type Draft, type PendingChange, type TextDraft } from "./store";

const REQUESTS = "namespaces/{namespace}/change-requests";

/** Whether a draft creates a file that has nothing but its values. */
function startsEmpty({ base, text, fields }: Draft): boolean {
  return base.revision === 0 && text === undefined && fields?.contentBase64 === undefined;
}

function proposalOf(draft: Draft, rollout: Schemas["PlannedRollout"]): ProposedChange {
  const { item, base, text, contentType, values, fields } = draft;
  const change = { ...fields, item, rollout };
  if (text !== undefined) {
    Object.assign(change, { contentType, content: encode(text, base.lineBreak) });
  } else if (startsEmpty(draft)) {
    change.content = item.endsWith(".json") ? "{}\n" : "";
  }
  if (values.length > 0) {
    change.properties = values.map(({ key, document, value }) => ({
      key,
      document,
      ...(value === undefined ? { delete: true } : { value }),
    }));
  }
  return change;
}

/** Plans the change against the current items. Each step's `base` reveals an outdated draft. */
async function dryRun(
  { namespace, drafts }: Pick<PendingChange, "namespace" | "drafts">,
  rollout: Schemas["PlannedRollout"],
): Promise<Omit<Preview, "apply">> {
  const changes = drafts.map((draft) => proposalOf(draft, rollout));
  const { result, verdict } = await checkedDryRun(async (allow) => {
    const { data } = await call("POST", REQUESTS, {
      path: { namespace },
      query: { dryRun: true, diff: true, allow },
      body: { changes },
    });
    return formWith("steps", data);
  }, transferIn);
  // If a file that was to be created exists by now, its values belong in that file, not an empty one.
  const rebased = drafts.map((draft) => {
    const revision =
      startsEmpty(draft) && result.steps.find(({ name }) => name === draft.item)?.base;
    return revision ? { ...draft, base: { ...draft.base, revision } } : draft;
  });
  if (rebased.some((draft) => !drafts.includes(draft))) {
    return dryRun({ namespace, drafts: rebased }, rollout);
  }
  return { transfer: result, verdict };
}

/** The query parameters of every write of a pending change. */
interface WriteOptions {
  readonly message: string;
  readonly bake: Choices["bake"];
  readonly allow: string | undefined;
}

/** The plan of a pending change, for showing its effect before the user reviews it. */
export function usePendingPlan(change: PendingChange | undefined) {
  return useQuery({
    queryKey: ["pending", change?.version],
    queryFn: change?.drafts.length ? () => dryRun(change, NO_CANARY) : skipToken,
    gcTime: 0,
  });
}

/** Returns the change's only draft if it is a file's text, which needs no change request. */
export function singleFileOf({ drafts, corrects }: PendingChange): TextDraft | undefined {
  const [draft] = drafts;
  return drafts.length === 1 && !corrects && hasText(draft) && draft.values.length === 0
    ? draft
    : undefined;
}

/** Writes one file to all clients, or to a canary that a change request cannot describe. */
async function writeFile(
  namespace: string,
  { item, base, text, contentType, fields }: TextDraft,
  canary: CanaryTarget | undefined,
  { message, bake, allow }: WriteOptions,
): Promise<Outcome> {
  const options = {
    path: { namespace, item },
    body: encode(text, base.lineBreak),
    headers: { "Content-Type": contentType },
  };
  const query = { author: AUTHOR.get(), message, allow };
  const { data } = await (canary === undefined
    ? call("PUT", "namespaces/{namespace}/configs/{item}", {
        ...options,
        query: { ...query, ...NO_CANARY, secret: fields?.secret, bake },
        ifRevision: base.revision,
      })
    : call("PUT", "namespaces/{namespace}/rollouts/{item}", {
        ...options,
        query: {
          ...query,
          ...checksQueryOf(canary),
          ...(bake && { bake }),
          base: base.revision,
          where: canary.where,
          service: canary.service,
        },
        userQuery: { [canary.by]: canary.value },
      }));
  showWarnings(data);
  return canary === undefined ? {} : { rolloutItem: item };
}

async function writeRequest(
  { namespace, drafts, corrects }: PendingChange,
  rollout: Schemas["PlannedRollout"],
  options: WriteOptions,
): Promise<Outcome> {
  const query = { author: AUTHOR.get(), ...options };
  const changes = drafts.map((draft) => ({
    ...proposalOf(draft, rollout),
    base: draft.base.revision,
  }));
  if (corrects === undefined) {
    const { data } = await call("POST", REQUESTS, {
      path: { namespace },
      query,
      body: { changes },
    });
    return { request: { number: formWith("number", data).number, version: 1 } };
  }
  const { number, version } = corrects;
  await call("PUT", `${REQUESTS}/{number}`, {
    path: { namespace, number: String(number) },
    query: { ...query, version },
    body: { changes },
  });
  return { request: { number, version: version + 1 } };
}

/** Returns the operation that publishes a pending change in one transaction. */
export function publishOperation(change: PendingChange): Operation {
  const preview = async ({ review, canary, bake }: Choices) => {
    const hasSteps = canary?.by === "steps";
    const rollout = hasSteps ? planOf(canary) : NO_CANARY;
    const file = review || hasSteps ? undefined : singleFileOf(change);
    return {
      ...(await dryRun(change, rollout)),
      apply: (message: string, allow?: string) =>
        file
          ? writeFile(change.namespace, file, canary, { message, bake, allow })
          : writeRequest(change, rollout, { message, bake, allow }),
    };
  };
  return { key: change.version, preview };
}

function draftOf(change: RequestedItem): Draft {
  const { item, content, contentType, contentBase64, owner, description, labels } = change;
  const draft = { item, values: [], mayStore: true };
  const base = { ...NO_CONTENT, text: undefined, revision: change.base };
  if (change.delete) return { ...draft, base, fields: { delete: true } };
  const fields = change.metadata.length > 0 ? { owner, description, labels } : undefined;
  if (content === undefined) {
    return { ...draft, base, fields: { ...fields, contentType, contentBase64 } };
  }
  const { text = content, lineBreak } = decode(new TextEncoder().encode(content));
  return { ...draft, base: { ...base, lineBreak }, text, contentType, fields };
}

/**
 * Adds the files of an open, halted or aborted request to the pending change, which then replaces
 * the request. A halted rollout is aborted first, because only then the request has its contents.
 *
 * @param haltedItem an item of the request's halted rollout, if it has one
 */
export async function startCorrection(namespace: string, number: number, haltedItem?: string) {
  const refuse = (reason: string) => new ApiProblem(0, "", reason);
  const pending = PENDING.get(namespace);
  let detail = await getRequest(namespace, number);
  if (
    pending?.corrects ||
    detail.changes.some(({ item }) => PENDING.draft({ namespace, name: item }))
  ) {
    throw refuse("Publish or discard your pending change first.");
  }
  if (haltedItem !== undefined) {
    await call("DELETE", "namespaces/{namespace}/rollouts/{item}", {
      path: { namespace, item: haltedItem },
    });
    detail = await getRequest(namespace, number);
  }
  const { request, changes } = detail;
  const plain = changes.filter(({ secret }) => !secret);
  if (plain.some((each) => !each.delete && (each.content ?? each.contentBase64) === undefined)) {
    throw refuse(`Change request ${number} no longer has its contents.`);
  }
  PENDING.replace({
    namespace,
    drafts: [...plain.map(draftOf), ...(pending?.drafts ?? [])],
    message: request.message,
    omitted: [
      ...changes.filter(({ secret }) => secret).map(({ item }) => item),
      ...(pending?.omitted ?? []),
    ],
    corrects: {
      number,
      version: request.version,
      isOpen: request.state !== "published",
      rollout: changes.find(({ rollout }) => rollout)?.rollout,
    },
  });
}
