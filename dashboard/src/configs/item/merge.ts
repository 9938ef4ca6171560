import { Chunk } from "@codemirror/merge";
import { Text } from "@codemirror/state";

/** Lines that both sides changed differently. */
export interface Conflict {
  readonly theirs: string;
  readonly mine: string;
}

/** A merge result: merged text interleaved with conflicts. */
export type Merged = readonly (string | Conflict)[];

/** The resolution of a conflict. */
export type Choice = "theirs" | "mine" | "both";

function linesOf(text: string): Text {
  return Text.of(text.split("\n"));
}

interface Edit {
  readonly from: number;
  readonly to: number;
  readonly insert: string;
}

/** Diffs two texts into ordered whole-line edits. Both texts must end with a line break. */
function editsOf(base: string, changed: string): Edit[] {
  return Chunk.build(linesOf(base), linesOf(changed)).map((chunk) => ({
    from: chunk.fromA,
    to: chunk.toA,
    insert: changed.slice(chunk.fromB, chunk.toB),
  }));
}

/** Applies edits to a range of the base. */
function applyEdits(base: string, from: number, to: number, edits: readonly Edit[]): string {
  let text = "";
  let at = from;
  for (const edit of edits) {
    text += base.slice(at, edit.from) + edit.insert;
    at = edit.to;
  }
  return text + base.slice(at, to);
}

/**
 * Performs a three-way merge. Overlapping or adjacent edits become conflicts, so no lines are
 * silently dropped.
 */
export function merge(base: string, mine: string, theirs: string): Merged {
  // Appends a line break so that the last line needs no special case.
  const baseText = `${base}\n`;
  const own = editsOf(baseText, `${mine}\n`);
  const others = editsOf(baseText, `${theirs}\n`);
  const merged: (string | Conflict)[] = [];
  let done = 0;
  for (;;) {
    const from = Math.min(own[0]?.from ?? Infinity, others[0]?.from ?? Infinity);
    if (from === Infinity) break;
    let to = from;
    const take = (edits: Edit[], taken: Edit[]): boolean => {
      const [edit] = edits;
      if (edit === undefined || edit.from > to) return false;
      to = Math.max(to, edit.to);
      taken.push(edit);
      edits.shift();
      return true;
    };
    const my: Edit[] = [];
    const their: Edit[] = [];
    while (take(own, my) || take(others, their));
    merged.push(baseText.slice(done, from));
    const conflict = {
      theirs: applyEdits(baseText, from, to, their),
      mine: applyEdits(baseText, from, to, my),
    };
    if (their.length === 0) merged.push(conflict.mine);
    else if (my.length === 0 || conflict.mine === conflict.theirs) merged.push(conflict.theirs);
    else merged.push(...splitCommonPrefix(conflict));
    done = to;
  }
  merged.push(baseText.slice(done));
  return merged;
}

/** Moves the lines that both sides start with out of the conflict. */
function splitCommonPrefix({ theirs, mine }: Conflict): Merged {
  let common = 0;
  for (let end = 0; theirs[end] === mine[end]; end++) if (mine[end] === "\n") common = end + 1;
  return [mine.slice(0, common), { theirs: theirs.slice(common), mine: mine.slice(common) }];
}

export function conflictsOf(merged: Merged): Conflict[] {
  return merged.filter((part) => typeof part !== "string");
}

/** Returns the text of a resolved conflict. */
export function resolveConflict({ theirs, mine }: Conflict, choice: Choice): string {
  return (choice === "mine" ? "" : theirs) + (choice === "theirs" ? "" : mine);
}

/**
 * Returns the merged text, or undefined while a conflict is unresolved.
 *
 * @param choices the resolution of each conflict, in order
 */
export function mergedText(
  merged: Merged,
  choices: readonly (Choice | undefined)[],
): string | undefined {
  let text = "";
  let conflictIndex = 0;
  for (const part of merged) {
    if (typeof part === "string") {
      text += part;
    } else {
      const choice = choices[conflictIndex++];
      if (choice === undefined) return undefined;
      text += resolveConflict(part, choice);
    }
  }
  return text.replace(/\n$/, "");
}
