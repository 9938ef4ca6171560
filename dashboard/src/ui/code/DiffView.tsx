import { MergeView, unifiedMergeView } from "@codemirror/merge";
import { EditorState, Text, type Extension } from "@codemirror/state";
import { EditorView } from "@codemirror/view";
import { useEffect, useEffectEvent, useRef, useSyncExternalStore } from "react";
import "./code.css";
import type { Language } from "./language";
import { EDITABLE, MIXED_BREAKS, READ_ONLY, shadowOf, baseExtensions } from "./setup";

/** Below this width, the diff is unified instead of side by side. */
const NARROW = matchMedia("(max-width: 900px)");

function subscribe(listener: () => void): () => void {
  NARROW.addEventListener("change", listener);
  return () => NARROW.removeEventListener("change", listener);
}

/** Limits the diff's effort. Large, dissimilar texts get a coarser result. */
const DIFF_CONFIG = { scanLimit: 2_000, timeout: 500 };
const COLLAPSED = { margin: 3, minSize: 6 };

export interface Side {
  readonly title: string;
  readonly text: string;
}

/**
 * Shows a diff, side by side or unified on narrow screens. With `onChange`, the `after` text is
 * editable and each change can be reverted. A new `after.title` resets the editor.
 */
export default function DiffView({
  before,
  after,
  language,
  onChange,
}: {
  before: Side;
  after: Side;
  language: Language;
  onChange?: (value: string) => void;
}) {
  const host = useRef<HTMLDivElement>(null);
  const narrow = useSyncExternalStore(subscribe, () => NARROW.matches);
  const editable = onChange !== undefined;
  const changed = useEffectEvent((text: string) => onChange?.(text));
  const textAfter = useEffectEvent(() => after.text);
  const hasMixedBreaks = before.text.includes("\r") || after.text.includes("\r");
  // Edits come back as `after.text`, and must not recreate the editor.
  const resetKey = editable ? after.title : after.text;

  useEffect(() => {
    if (host.current === null) return;
    const root = shadowOf(host.current);
    const changeListener = EditorView.updateListener.of((update) => {
      if (update.docChanged) changed(update.state.doc.toString());
    });
    const breaks = hasMixedBreaks ? MIXED_BREAKS : [];
    const extensions: Extension[] = [
      breaks,
      editable ? [EDITABLE, changeListener] : READ_ONLY,
      baseExtensions(language, after.title),
      EditorView.lineWrapping,
    ];
    const shared = { diffConfig: DIFF_CONFIG, ...(!editable && { collapseUnchanged: COLLAPSED }) };
    const view = narrow
      ? new EditorView({
          root,
          parent: root,
          state: EditorState.create({
            doc: textAfter(),
            extensions: [
              extensions,
              unifiedMergeView({
                original: Text.of(before.text.split("\n")),
                mergeControls: editable,
                ...shared,
              }),
              EditorState.phrases.of({ Accept: "Keep", Reject: "Revert" }),
            ],
          }),
        })
      : new MergeView({
          root,
          parent: root,
          a: {
            doc: before.text,
            extensions: [
              breaks,
              READ_ONLY,
              baseExtensions(language, before.title),
              EditorView.lineWrapping,
            ],
          },
          b: { doc: textAfter(), extensions },
          ...(editable && { revertControls: "a-to-b" as const, renderRevertControl: revertButton }),
          ...shared,
        });
    return () => view.destroy();
  }, [
    before.text,
    before.title,
    after.title,
    resetKey,
    language,
    editable,
    narrow,
    hasMixedBreaks,
  ]);

  return (
    <div className="muster-diff">
      <div className="muster-diff-titles">
        {narrow ? (
          <span>
            {before.title} → {after.title}
          </span>
        ) : (
          <>
            <span>{before.title}</span>
            <span>{after.title}</span>
          </>
        )}
      </div>
      <div ref={host} className={editable ? "muster-code muster-editable" : "muster-code"} />
    </div>
  );
}

function revertButton(): HTMLElement {
  const button = document.createElement("button");
  button.textContent = "→";
  button.title = "Use the left side";
  button.setAttribute("aria-label", button.title);
  return button;
}
