import {
  Button,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
  ToggleGroup,
  ToggleGroupItem,
} from "@patternfly/react-core";
import { useState } from "react";
import { CodeDiff } from "../../ui/code/Code";
import type { Language } from "../../ui/code/language";
import type { Release } from "./api";
import { Clashes } from "./Clashes";
import type { Content } from "./content";
import type { Draft } from "./drafts";
import { clashesOf, merge, textOf, type Choice } from "./merge";
import { Named } from "./Told";

type Begin = "merged" | "mine" | "theirs";
const BEGINNINGS: readonly (readonly [Begin, string])[] = [
  ["merged", "Both changes"],
  ["mine", "Mine"],
  ["theirs", "Theirs"],
];

/** Two people changed one item: what they published beside what will be, which can be edited. */
export default function MergeDialog({
  theirs,
  by,
  draft,
  language,
  onMerged,
  onClose,
}: {
  theirs: Content;
  /** The release with which they were faster. */
  by: Release | undefined;
  draft: Draft;
  language: Language;
  onMerged: (text: string) => void;
  onClose: () => void;
}) {
  const theirText = theirs.text ?? "";
  const [merged] = useState(() => merge(draft.base.text ?? "", draft.text, theirText));
  const isGone = theirs.revision === 0;
  const [begin, setBegin] = useState<Begin>(isGone ? "mine" : "merged");
  const clashes = clashesOf(merged);
  const [choices, setChoices] = useState<readonly (Choice | undefined)[]>([]);
  const chosen = textOf(merged, choices);
  // Each is kept as it was edited while another is looked at.
  const [edited, setEdited] = useState<{ [key in Begin]?: string | undefined }>({});
  const text = edited[begin] ?? { merged: chosen, mine: draft.text, theirs: theirText }[begin];
  const title = "Merge changes";
  return (
    <Modal isOpen variant="large" onClose={onClose} aria-label={title}>
      <ModalHeader
        title={title}
        titleIconVariant="warning"
        description={by && <Named release={by} />}
      />
      <ModalBody className="item-review item-stack">
        {!isGone && ( // nothing to merge with, and their text would be an empty one
          <ToggleGroup aria-label="Version to publish">
            {BEGINNINGS.map(([key, name]) => (
              <ToggleGroupItem
                key={key}
                text={name}
                isSelected={begin === key}
                onChange={() => setBegin(key)}
              />
            ))}
          </ToggleGroup>
        )}
        {begin === "merged" && (
          <Clashes
            clashes={clashes}
            choices={choices}
            // A choice would undo what was edited since.
            isDisabled={edited.merged !== undefined && edited.merged !== chosen}
            onChoose={(clash, choice) => {
              setChoices(clashes.map((_, index) => (index === clash ? choice : choices[index])));
              setEdited((before) => ({ ...before, merged: undefined }));
            }}
          />
        )}
        {text !== undefined && (
          <CodeDiff
            // An editor begins with what is chosen.
            key={choices.join()}
            before={{ title: isGone ? "Deleted" : "Current release", text: theirText }}
            after={{ title: `Result: ${nameOf(begin)}`, text }}
            language={language}
            onChange={(changed) => setEdited((before) => ({ ...before, [begin]: changed }))}
          />
        )}
      </ModalBody>
      <ModalFooter>
        <Button
          isDisabled={text === undefined}
          onClick={() => text !== undefined && onMerged(text)}
        >
          Continue
        </Button>
        <Button variant="link" onClick={onClose}>
          Back to draft
        </Button>
      </ModalFooter>
    </Modal>
  );
}

function nameOf(begin: Begin): string {
  return BEGINNINGS.find(([key]) => key === begin)?.[1].toLowerCase() ?? "";
}
